// The `event` command: broadcasts a user event, or prints the events that members send.

import { plural, shellWord } from '../../src/base/index.ts';
import type { HeardMessage, PublishAnswer } from '../../src/serve/actions/index.ts';
import { type AgentClient, agentClient } from './client.ts';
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
		const answer = await publish(client, { topic, ...(data && { data }) });
		if (json) terminal.json({ schema: 1, name: topic, ...answer });
		else for (const line of [sentText(answer), ...recipientLines(answer)]) terminal.out(printable(line));
		return 0;
	},
};

/** The agent stops waiting for silent members before this command stops waiting for the agent. */
function publish(client: AgentClient, body: object): Promise<PublishAnswer> {
	const timeoutMs = Math.min(Math.ceil(client.timeoutMs * 0.6), 600_000);
	return client.call('MeshPublish', { ...body, timeoutMs });
}

function recipientLines({ received = [], unconfirmed = [] }: PublishAnswer): readonly string[] {
	if (unconfirmed.length === 0) return [];
	return [
		`received by: ${['this agent', ...received].join(', ')}`,
		`not confirmed by: ${unconfirmed.join(', ')}`,
		'The event may still arrive there. Sending it again would run the handlers of the others twice.',
	];
}

/** The agent also receives its own event; the counts cover only the other members. */
function sentText({ told, of }: PublishAnswer): string {
	if (of === 0) return 'delivered to this agent; there are no other members';
	if (told === null) return `sent to ${plural(of, 'other member')}; Serf does not confirm events`;
	return `delivered to this agent and ${told} of ${plural(of, 'other member')}`;
}

async function listen(invocation: Invocation): Promise<number> {
	const { args, json, terminal } = invocation;
	const [topic, data] = args;
	if (data !== undefined)
		throw usageError('--listen takes no payload', `longbow-mesh event ${shellWord(topic!)} --listen`);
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
