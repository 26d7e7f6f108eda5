// Detects event loop stalls and suspensions of this process (X9: stalls).

import type { Instant } from '../member.ts';
import type { Context } from './context.ts';

/** Startup ends after this long without a stall, because a process loads code in several steps. */
const SETTLED_MS = 1_000;
/** A process that is still late after this time is overloaded, not starting. */
const LONGEST_START_MS = 30_000;
/** A process whose timers are later than this is busy. */
const BUSY_MS = 20;

export class Stalls {
	readonly #context: Context;
	#startedAt: Instant = 0;
	/** Stalls that begin before this time count as startup. */
	#startedUpAt: Instant = 0;
	#busyAt: Instant = Number.NEGATIVE_INFINITY;
	/** Whether a timer was overdue at the start of this step. */
	isBusy = false;

	constructor(context: Context) {
		this.#context = context;
	}

	get wasRecentlyBusy(): boolean {
		return this.#context.now - this.#busyAt < SETTLED_MS;
	}

	start(): void {
		const { now } = this.#context;
		this.#startedAt = now;
		this.#startedUpAt = now + SETTLED_MS;
	}

	/**
	 * How late this step is, if that is more than one period; otherwise 0. Acks may have been missed in that time, so
	 * nothing may be concluded from their absence. Stalls during startup emit no event.
	 */
	notice(lastStepAt: Instant): number {
		const { now, timers, config, counters, outbox } = this.#context;
		const lateMs = now - Math.max(timers.deadline, lastStepAt);
		this.isBusy = now - timers.deadline > BUSY_MS;
		if (this.isBusy) this.#busyAt = now;
		if (lateMs <= config.protocolPeriodMs) return 0;
		if (now - lateMs < this.#startedUpAt) {
			this.#startedUpAt = Math.min(now + SETTLED_MS, this.#startedAt + LONGEST_START_MS);
		} else {
			counters.stalls++;
			outbox.emit({ type: 'stall', lateMs });
		}
		return lateMs;
	}
}
