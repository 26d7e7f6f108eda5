// Logs handler calls that fail, time out or are dropped: at most one line a minute per handler and result.

import type { EventHandler } from '../config/index.ts';
import type { Log } from '../daemon/log.ts';
import type { HandledEvent } from './event.ts';
import type { Outcome } from './script.ts';

const TELL_MS = 60_000;

export class HandlerLog {
	readonly #log: Log;
	/** Rate limit state by handler and result. */
	readonly #told = new WeakMap<EventHandler, Map<string, { readonly nextAt: number; untold: number }>>();

	constructor(log: Log) {
		this.#log = log;
	}

	note(handler: EventHandler, event: HandledEvent, outcome: Outcome): void {
		if (outcome.result === 'ok') return;
		const results = this.#told.get(handler) ?? new Map();
		this.#told.set(handler, results);
		const told = results.get(outcome.result);
		const now = performance.now();
		if (told && now < told.nextAt) {
			told.untold++;
			return;
		}
		const name = 'name' in event ? `${event.type}:${event.name}` : event.type;
		const more = told && told.untold > 0 ? `; ${told.untold} more since the last such line` : '';
		this.#log.write({
			level: 'warn',
			event: 'handler',
			component: 'handlers',
			reason: `${handler.command} ${outcome.result} for ${name}: ${outcome.reason}${more}`,
		});
		results.set(outcome.result, { nextAt: now + TELL_MS, untold: 0 });
	}
}
