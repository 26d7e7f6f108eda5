// A fixed-window limiter of events per second.

import type { Instant } from '../member.ts';

export class RateLimiter {
	readonly #perSecond: number;
	#second: Instant = Number.NEGATIVE_INFINITY;
	#thisSecond = 0;

	constructor(perSecond: number) {
		this.#perSecond = perSecond;
	}

	/** Counts one event. Returns false when the limit of this second is exceeded. */
	allows(now: Instant): boolean {
		if (now - this.#second >= 1_000) {
			this.#second = now;
			this.#thisSecond = 0;
		}
		this.#thisSecond++;
		return this.#thisSecond <= this.#perSecond;
	}
}
