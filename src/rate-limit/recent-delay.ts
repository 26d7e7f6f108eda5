// Rule 6: a busy member cannot be told from a paused one, so the wait for it follows the recent delays.

import type { Runtime } from '../mesh/index.ts';
import type { Instant } from '../swim/index.ts';

/** Among idle processes. */
const WAIT_MS_MIN = 250;
/** Of one check, for all holders together. */
export const WAIT_MS_MAX = 10_000;
/** A holder can have much longer turns of its event loop than any that were measured so far. */
const WAIT_PER_DELAY = 8;
const HALF_LIFE_MS = 3_000;

/** The longest time that a reply has recently taken, or by which a timer of this process was late. */
export class RecentDelay {
	readonly #clock: Runtime['clock'];
	#ms = 0;
	#notedAt: Instant;

	constructor(clock: Runtime['clock']) {
		this.#clock = clock;
		this.#notedAt = clock.now();
	}

	get ms(): number {
		return this.#ms * 0.5 ** ((this.#clock.now() - this.#notedAt) / HALF_LIFE_MS);
	}

	/** The time after which a member that has not replied is probably not just busy. */
	get waitMs(): number {
		return Math.min(Math.max(WAIT_MS_MIN, WAIT_PER_DELAY * this.ms), WAIT_MS_MAX);
	}

	/** Whether it is too long for idle processes on a local network. */
	get isBusy(): boolean {
		return this.waitMs > WAIT_MS_MIN;
	}

	note(delayMs: number): void {
		if (delayMs <= this.ms) return;
		this.#ms = Math.min(delayMs, WAIT_MS_MAX);
		this.#notedAt = this.#clock.now();
	}
}
