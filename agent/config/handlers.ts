// Event handlers as an option, written as for `serf agent -event-handler`.

import { withPlainUrls } from '../../src/redaction/index.ts';
import { parseJsonStrings } from './json.ts';
import type { Kind, Parsed } from './kinds.ts';

/** A command to run on events. */
export interface EventHandler {
	/** `member-join`, `user`, `user:deploy`, `*`, … At least one. */
	readonly events: readonly string[];
	/** The shell command. */
	readonly command: string;
}

const EVENTS = ['member-join', 'member-leave', 'member-failed', 'member-update', 'member-reap', 'user', 'query'];
const EVENT = new RegExp(`^(\\*|${EVENTS.join('|')}|(user|query):.+)$`);
const ALLOWED = `a handler per line, for example member-join,member-failed=/etc/mesh/members.sh; events are ${EVENTS.join(', ')}, user:NAME, query:NAME and *`;

/** One handler per line, or a list. */
export function eventHandlers(): Kind<readonly EventHandler[]> {
	return {
		name: 'event=command',
		allowed: ALLOWED,
		isCommand: true,
		parse(given) {
			if (typeof given !== 'string' && !Array.isArray(given)) return { allowed: ALLOWED };
			const lines: readonly string[] =
				typeof given === 'string' ? (parseJsonStrings(given) ?? given.split('\n')) : given;
			const handlers: EventHandler[] = [];
			for (const line of lines) {
				if (line.trim() === '') continue;
				const handler = handlerOf(line.trim());
				if ('allowed' in handler) return handler;
				handlers.push(handler.value);
			}
			return { value: handlers };
		},
		format: (handlers) =>
			handlers.map(({ events, command }) => `${events.join(',')}=${withPlainUrls(command)}`).join('\n'),
	};
}

function handlerOf(line: string): Parsed<EventHandler> {
	if (/[^\P{Cc}\t]/u.test(line)) {
		return { allowed: 'commands of one line without control characters; put longer ones into a script' };
	}
	const [, filter, rest = line] = /^([^=]*)=(.*)$/.exec(line) ?? [];
	const events = filter === undefined ? ['*'] : filter.split(',').map((event) => event.trim());
	const unknown = events.find((event) => !EVENT.test(event));
	if (unknown !== undefined) {
		const fix = `${JSON.stringify(unknown)} is not an event; a command that contains "=" needs "*=" before it`;
		return { allowed: `${ALLOWED}; ${fix}` };
	}
	const command = rest.trim();
	return command === '' ? { allowed: ALLOWED } : { value: { events, command } };
}
