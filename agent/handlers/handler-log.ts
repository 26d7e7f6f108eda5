// Logs handler calls that fail, time out or are dropped: at most one line a minute per handler and result.

import { withPlainUrls } from '../../src/redaction/index.ts';
import type { EventHandler } from '../config/index.ts';
import type { Log } from '../daemon/log.ts';
import type { HandledEvent } from './event.ts';
import type { Outcome } from './script.ts';

const LOG_INTERVAL_MS = 60_000;

export class HandlerLog {
	readonly #log: Log;
	/** Rate limit state by handler and result. */
	readonly #logged = new WeakMap<EventHandler, Map<string, { readonly nextAt: number; suppressed: number }>>();

	constructor(log: Log) {
		this.#log = log;
	}

	note(handler: EventHandler, event: HandledEvent, outcome: Outcome): void {
		if (outcome.result === 'ok') return;
		const results = this.#logged.get(handler) ?? new Map();
		this.#logged.set(handler, results);
		const logged = results.get(outcome.result);
		const now = performance.now();
		if (logged && now < logged.nextAt) {
			logged.suppressed++;
			return;
		}
		const name = 'name' in event ? `${event.type}:${event.name}` : event.type;
		const more = logged && logged.suppressed > 0 ? `; ${logged.suppressed} more since the last such line` : '';
		this.#log.write({
			level: 'warn',
			event: 'handler',
			component: 'handlers',
			reason: `${withPlainUrls(handler.command)} ${outcome.result} for ${name}: ${outcome.reason}${more}`,
		});
		results.set(outcome.result, { nextAt: now + LOG_INTERVAL_MS, suppressed: 0 });
	}
}
