// Measures how late the steps of a host are on its own clock, independently of the stalls that the host reports.

import { BUSY_MS, type Instant, isUsualStall, type Stall } from '../../swim/index.ts';
import type { SimHost } from '../host.ts';

const STEPS_KEPT = 64;
/** A smaller delay is a rounding error. */
const LATE_MS = 0.01;

export class LateSteps {
	/** The end of the last stall that did not continue a series of similar ones. */
	stalledAt: Instant = 0;
	readonly #host: SimHost;
	#steps: readonly Stall[] = [];
	#busySteps: readonly Stall[] = [];
	#dueAt: Instant;

	constructor(host: SimHost, at: Instant) {
		this.#host = host;
		this.#dueAt = at;
	}

	/** Called for each step and each event of the host. */
	note(at: Instant): void {
		const step = { at, lateMs: at - this.#dueAt };
		this.#dueAt = Math.max(at, this.#host.deadline);
		if (step.lateMs > LATE_MS) this.#steps = [...this.#steps, step].slice(-STEPS_KEPT);
		const { protocolPeriodMs } = this.#host.machine.config;
		if (step.lateMs > protocolPeriodMs && !isUsualStall(step, this.#busySteps, protocolPeriodMs)) this.stalledAt = at;
		if (step.lateMs > BUSY_MS) this.#busySteps = [...this.#busySteps, step].slice(-STEPS_KEPT);
	}

	/** The total delay of the host's recent steps after `since`. */
	lateMsSince(since: Instant): number {
		return this.#steps.reduce((sum, { at, lateMs }) => (at > since + LATE_MS ? sum + lateMs : sum), 0);
	}
}
