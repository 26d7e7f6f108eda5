// The `event` command: broadcasts a user event, or prints the events that members send.

import type { HeardMessage, PublishAnswer } from '../../src/serve/actions/index.ts';
import { plural } from '../../src/status/index.ts';
import { agentClient } from './client.ts';
import type { Command, Invocation } from './command.ts';
import { usageError, warn } from './errors.ts';
import { dataText } from './message-text.ts';
import { interrupted } from './signals.ts';
import { printable } from './terminal.ts';

export const event: Command = {
	name: 'event',
	group: 'change',
	summary: 'send an event to all members, or listen to events',
	args: '<name> [payload]',
	examples: [
		['longbow-mesh event deploy v2', 'run the user:deploy event handlers on all members'],
		['longbow-mesh event deploy --listen', 'print each event named deploy until Ctrl-C'],
		["longbow-mesh event '*' --listen", 'print every event'],
	],
	options: [{ flags: '-l, --listen', about: 'print events with this name instead of sending one' }],
	exitOne: 'no agent answers, or the agent rejects the request',
	async run(invocation) {
		const { args, json, options, terminal } = invocation;
		const [topic, data] = args;
		if (options.listen === true) return listen(invocation);
		const client = await agentClient(invocation);
		const answer = await client.call<PublishAnswer>('MeshPublish', { topic, ...(data && { data }) });
		if (json) terminal.json({ schema: 1, name: topic, ...answer });
		else terminal.out(sentText(answer));
		return 0;
	},
};

/** The agent also receives its own event; the counts cover only the other members. */
function sentText({ told, of }: PublishAnswer): string {
	if (of === 0) return 'delivered to this agent; there are no other members';
	if (told === null) return `sent to ${plural(of, 'other member')}; Serf does not confirm events`;
	return `delivered to this agent and ${told} of ${plural(of, 'other member')}`;
}

async function listen(invocation: Invocation): Promise<number> {
	const { args, json, terminal } = invocation;
	const [topic, data] = args;
	if (data !== undefined) throw usageError('--listen takes no payload', `longbow-mesh event ${topic} --listen`);
	const client = await agentClient(invocation);
	const stop = interrupted();
	for await (const message of client.follow<HeardMessage>('MeshHear', { topic }, stop)) {
		if (message.dropped)
			warn([`the agent dropped ${plural(message.dropped, 'event')}, because this output is read too slowly`], terminal);
		if (json) terminal.json({ schema: 1, name: message.topic, ...withoutTopic(message) });
		else {
			const name = topic === '*' ? [printable(message.topic)] : [];
			const from = message.from === null ? [] : [printable(message.from)];
			terminal.out([...name, ...from, dataText(message)].join('  '));
		}
		await terminal.drained();
	}
	return 0;
}

function withoutTopic({ topic: _, ...message }: HeardMessage): Omit<HeardMessage, 'topic'> {
	return message;
}
