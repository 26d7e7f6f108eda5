// Decides how long each response may take once a service has begun to close.

import type { Instant } from '../../swim/index.ts';
import type { Exchange } from './connections.ts';

/**
 * A response gets `closeMs` from the time at which it is first seen to have begun, and none gets more than `limit`. This
 * ends event streams without having to recognise them.
 */
export class Deadlines {
	readonly #closeMs: number;
	readonly #limit: Instant;
	/** An exchange stays after its stream of HTTP/2 has closed, because its last bytes can still wait in the socket. */
	readonly #begun = new Map<Exchange, Instant>();
	#waiting: readonly Exchange[] = [];

	constructor(closeMs: number, limit: Instant) {
		this.#closeMs = closeMs;
		this.#limit = limit;
	}

	/** `open` are the exchanges whose connection is open. */
	observe(now: Instant, open: readonly Exchange[]): void {
		// A response can have begun and closed its stream since the last call.
		for (const exchange of [...this.#waiting, ...open])
			if (exchange.response.headersSent && !this.#begun.has(exchange)) this.#begun.set(exchange, now);
		this.#waiting = open.filter(({ response }) => !response.headersSent);
	}

	/** The exchanges that have time left. */
	remaining(now: Instant): Exchange[] {
		if (now >= this.#limit) return [];
		const sending = [...this.#begun].filter(([, since]) => now < since + this.#closeMs);
		return [...this.#waiting, ...sending.map(([exchange]) => exchange)];
	}
}
