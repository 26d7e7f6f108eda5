// `monitor --plain` and `--json`: prints one line or one JSON object per event.

import type { EventsObject } from '../../src/serve/actions/index.ts';
import type { EventObject } from '../../src/status/index.ts';
import { readAgentTime } from '../cli/agent-time.ts';
import type { AgentClient } from '../cli/client.ts';
import type { Invocation } from '../cli/command.ts';
import { interruptible } from '../cli/signals.ts';
import { textLine } from '../daemon/log-line.ts';
import { feed } from './feed.ts';

/** First event to print: the next one, the one after a number, or one from the last milliseconds. */
export type Since = { readonly seq: number } | { readonly ms: number } | undefined;

/** Runs until Ctrl-C or SIGTERM; resolves to the exit code. */
export function printEvents({ terminal, json }: Invocation, client: AgentClient, since: Since): Promise<number> {
	let fromMs = Number.POSITIVE_INFINITY;
	let last: number | undefined = since && 'seq' in since ? since.seq : undefined;
	let isLost = false;
	const take = ({ self, events, last: newest, missed }: EventsObject): void => {
		if (isLost) terminal.note(`${self} answers again.`);
		isLost = false;
		const wanted = last === undefined ? events.filter(({ at }) => Date.parse(at) >= fromMs) : events;
		// A restarted agent numbers its events from the beginning, so all of them are new.
		if (missed && last !== undefined)
			terminal.note(`Some events are missing: ${self} keeps only the newest ones, or has restarted.`);
		for (const event of wanted) {
			if (json) terminal.json({ schema: 1, ...event });
			else terminal.out(eventText(event));
		}
		last = newest;
	};
	const eventText = (event: EventObject): string =>
		textLine({ level: 'info', event: event.type, ...event }, Date.parse(event.at), terminal);
	const lost = (): void => {
		if (!isLost) terminal.note(`Connection to ${client.addr} lost. Retrying until it answers.`);
		isLost = true;
	};
	return interruptible(async (stop) => {
		try {
			if (since && 'ms' in since) fromMs = (await readAgentTime(client, stop)) - since.ms;
		} catch (error) {
			if (!stop.aborted) throw error;
		}
		await feed<EventsObject>(client, 'MeshEvents', () => ({ since: last ?? 0, follow: true }), { take, lost }, stop);
		return 0;
	});
}
