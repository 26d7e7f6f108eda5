// The `monitor` command: a live view of the cluster on the whole terminal, or one line per event.

import { duration, readValue } from '../config/index.ts';
import type { Since } from '../monitor/plain.ts';
import { agentClient } from './client.ts';
import type { Command, Invocation } from './command.ts';

/** The doctor takes up to 10 s. */
const DOCTOR_TIMEOUT_MS = 15_000;
const LONGEST_MS = 365 * 86_400_000;

export const monitor: Command = {
	name: 'monitor',
	group: 'look',
	summary: 'watch members and events live',
	examples: [
		['longbow-mesh monitor', 'live view; press ? for its keys'],
		['longbow-mesh monitor --plain --since 10m', 'one line per event, starting with the last 10 minutes'],
		['longbow-mesh monitor --json --since 4711', 'one JSON object per event, from event number 4711 on'],
	],
	options: [
		{ flags: '--plain', about: 'print one line per event, even on a terminal' },
		{
			flags: '--since <point>',
			about: 'start with events of this duration (10m), or after this event number; default: only new events',
		},
	],
	exitOne: 'no agent answers at the start (later the command waits for it)',
	async run(invocation) {
		const { json, options, terminal } = invocation;
		const since = sinceOf(invocation);
		const client = await agentClient(invocation);
		const isLive = terminal.canRedraw && !json && options.plain !== true && since === undefined;
		if (!isLive) {
			const { printEvents } = await import('../monitor/plain.ts');
			return printEvents(invocation, client, since);
		}
		const { watchLive } = await import('../monitor/live.ts');
		return watchLive(invocation, client, options.timeout === undefined ? DOCTOR_TIMEOUT_MS : client.timeoutMs);
	},
};

function sinceOf({ options }: Invocation): Since {
	const { since } = options;
	if (typeof since !== 'string') return undefined;
	if (/^\d{1,15}$/.test(since)) return { seq: Number(since) };
	return { ms: readValue('--since', since, duration(1, LONGEST_MS)) };
}
