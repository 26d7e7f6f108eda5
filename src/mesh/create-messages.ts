// Assembles the parts of a node that send the messages and requests of the application.

import { weightOf } from '../ring/index.ts';
import type { Member } from '../swim/index.ts';
import type { MeshNodeParts } from './mesh-node.ts';
import { ChannelMessenger, type ChannelMessengerParts } from './messages/channel-messenger.ts';
import { EarlyCalls } from './messages/early-calls.ts';
import { ForwardingLoops } from './messages/forwarding-loops.ts';
import { KeyRequests } from './messages/key-requests.ts';
import { Messages } from './messages/messages.ts';
import type { Messenger } from './messages/messenger.ts';
import { RequestTimeouts } from './messages/request-timeouts.ts';

type Shared = Pick<MeshNodeParts, 'channelHub' | 'commands' | 'jobs' | 'hints' | 'readiness'>;

interface Foundation extends ChannelMessengerParts, Shared {
	/** Replaces the messenger of the channels in a Serf cluster. */
	readonly serf: Messenger | undefined;
}

interface MessageParts {
	readonly messenger: Messenger;
	readonly timeouts: RequestTimeouts;
	readonly early: EarlyCalls;
	readonly messages: Messages;
	readonly keyRequests: KeyRequests;
}

export function createMessages(base: Foundation): MessageParts {
	const { machine, serf } = base;
	const { statistics, traces } = base.topics;
	const { name } = machine.config;
	const member = (each: string): Member | undefined => machine.member(each);
	const messenger = serf ?? new ChannelMessenger(base);
	const timeouts = new RequestTimeouts({ ...base, name });
	const early = new EarlyCalls(base);
	const messages = new Messages({ ...base, name, messenger, statistics, timeouts, traces, early, member });
	const loops = new ForwardingLoops({ name, member, giveUpKeys: () => giveUpKeys(base) });
	base.topics.onRejectedByLeave = (request) => loops.noteRejected(request);
	const keyRequests = new KeyRequests({
		...base,
		messages,
		early,
		loops,
		member,
		membersRevision: () => machine.membersRevision,
		restartEndsRequests: !serf,
	});
	return { messenger, timeouts, early, messages, keyRequests };
}

function giveUpKeys({ machine, commands, jobs, serf }: Foundation): void {
	// Jobs move with the keys, and in a Serf cluster their next runner cannot wait for the end of a run.
	if (weightOf(machine.self) === 0 || (serf && jobs.active.length > 0)) return;
	// If the weight cannot be announced, the leave itself ends the loop.
	commands.giveUpWeight().catch(() => undefined);
}
