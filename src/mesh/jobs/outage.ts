// The time for which a job or schedule has run nowhere. Each outage is reported once.

import type { Instant } from '../../swim/index.ts';
import { NEVER } from './protocol.ts';
import { IDLE_MS, type Wait } from './reports.ts';

/** Members need time to start and to register their jobs. */
export const GRACE_MS = 5_000;

export class Outage {
	/** Since when no run is known. It outlasts changes of the owner, which may never stay long enough to start. */
	idleSince: Instant = NEVER;
	/** Since when no member can run it. */
	#gapSince: Instant = NEVER;
	#isReported = false;

	/** The start of the outage that this node has reported, while it lasts. */
	get reportedSince(): Instant | undefined {
		const since = this.#isReported ? Math.min(this.#gapSince, this.idleSince) : NEVER;
		return since < NEVER ? since : undefined;
	}

	/** `gap` is the reason why no member can run the task, or undefined if one can. Returns when a warning is due. */
	update(now: Instant, gap: Wait | undefined): Instant {
		// The query that finds a missing job has already waited for the grace period.
		const since = gap?.reason === 'not-registered' ? now - GRACE_MS : now;
		this.#gapSince = gap ? Math.min(this.#gapSince, since) : NEVER;
		const at = Math.min(this.#gapSince + GRACE_MS, this.idleSince + IDLE_MS);
		if (at === NEVER) this.#isReported = false;
		return this.#isReported ? NEVER : at;
	}

	reported(): void {
		this.#isReported = true;
	}
}
