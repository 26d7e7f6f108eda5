// Receives the checks of other processes, and holds them back after a pause of this one.

import type { Host } from './host.ts';
import type { Check } from './protocol.ts';
import type { Roster } from './roster.ts';

const STEP_MS = 100;
/** A stall of this share of a wait can have ended the wait of a caller that has seen shorter delays. */
const PAUSE_PER_WAIT = 1 / 4;
/** A shorter stall is more often the first long turn of a flood, whose checks must not wait even longer. */
const PAUSE_MS_MIN = 1_000;

export class Intake {
	readonly #host: Host;
	readonly #roster: Roster;
	/** The requests that wait at the gate. */
	readonly #held = new Set<{ readonly from: string; isAbandoned: boolean }>();
	#isWatching = false;

	constructor(host: Host, roster: Roster) {
		this.#host = host;
		this.#roster = roster;
	}

	/** An empty list shows that its sender has given up its earlier checks, which the next holder has then counted. */
	receive(from: string, checks: readonly Check[], count: () => string): string | Promise<string> {
		if (!this.#isWatching) this.#watch();
		if (checks.length === 0) {
			for (const request of this.#held) request.isAbandoned ||= request.from === from;
			return count();
		}
		const request = { from, isAbandoned: false };
		this.#held.add(request);
		return this.#roster.gate.pass(() => {
			this.#held.delete(request);
			if (request.isAbandoned) throw new Error('the caller has given up these checks');
			return count();
		});
	}

	/** The waits of busy callers differ. If only some have given up in a pause, the others need their hits counted. */
	#watch(): void {
		const { scope, delay } = this.#host;
		const { clock } = scope.runtime;
		this.#isWatching = delay.isBusy;
		if (!this.#isWatching) return;
		const [dueAt, { waitMs }] = [clock.now() + STEP_MS, delay];
		scope.after(STEP_MS, () => {
			if (clock.now() - dueAt > Math.max(PAUSE_MS_MIN, PAUSE_PER_WAIT * waitMs)) this.#roster.catchUp(waitMs);
			this.#watch();
		});
	}
}
