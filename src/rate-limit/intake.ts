// Receives the checks of other processes, and holds them back after a pause of this one.

import type { Host } from './host.ts';
import type { Check } from './protocol.ts';
import type { Roster } from './roster.ts';

/** The intervals of the timer whose lateness shows a pause. */
const BUSY_STEP_MS = 100;
const IDLE_STEP_MS = 500;
/**
 * A stall counts as a pause if it lasts this share of the wait for a reply. A caller that has measured shorter delays
 * than this process may have given up by then.
 */
const PAUSE_PER_WAIT = 1 / 4;
/**
 * A shorter stall does not count as a pause. It is usually the first long turn of a flood, and holding checks back
 * would delay them further.
 */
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

	/**
	 * Calls `count` when the gate is open. An empty list of checks means that the sender has given up its earlier checks,
	 * and passed them to the next holder. Those that still wait here are then rejected, so that they do not count twice.
	 */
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

	/**
	 * Watches for a pause, and catches up with the other holders after it. A caller waits longer if it is busy or has just
	 * been paused itself, so only some callers may have had their checks counted elsewhere during the pause. The checks
	 * of the remaining callers must see those counts.
	 */
	#watch(): void {
		const { scope, delay } = this.#host;
		const { clock } = scope.runtime;
		this.#isWatching = true;
		const stepMs = delay.isBusy ? BUSY_STEP_MS : IDLE_STEP_MS;
		const [dueAt, { waitMs }] = [clock.now() + stepMs, delay];
		scope.after(stepMs, () => {
			if (clock.now() - dueAt > Math.max(PAUSE_MS_MIN, PAUSE_PER_WAIT * waitMs)) this.#roster.catchUp(waitMs);
			this.#watch();
		});
	}
}
