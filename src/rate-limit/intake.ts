// Receives the checks of other processes, and holds them back after a pause of this one.

import { internalsOf } from '../mesh/index.ts';
import { Gate } from './gate.ts';
import type { Host } from './host.ts';
import type { Check } from './protocol.ts';
import type { Roster } from './roster.ts';

const STEP_MS = 100;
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
/** After a pause, the latest copies of idle holders arrive within this time. They follow the replies to earlier ones. */
const COPIES_MS = 50;

export class Intake {
	readonly #host: Host;
	readonly #roster: Roster;
	/** The requests that wait at the gate. */
	readonly #held = new Set<{ readonly from: string; isAbandoned: boolean }>();
	/**
	 * Closed briefly after a pause, also among idle processes: a caller that has just been paused itself waits longer
	 * than the others, whose checks were counted elsewhere.
	 */
	readonly #copies = new Gate();
	#isWatching = false;

	constructor(host: Host, roster: Roster) {
		this.#host = host;
		this.#roster = roster;
		internalsOf(host.mesh).hub.observe((event) => {
			const isPause = event.type === 'stall' && !event.usual && event.lateMs > PAUSE_MS_MIN;
			if (isPause) this.#copies.closeUntil(host.scope.sleep(COPIES_MS));
		});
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
		const admit = (): string => {
			this.#held.delete(request);
			if (request.isAbandoned) throw new Error('the caller has given up these checks');
			return count();
		};
		return this.#copies.pass(() => this.#roster.gate.pass(admit));
	}

	/**
	 * While this process is busy, watches for a pause, and catches up with the other holders after it. Busy callers wait
	 * for different times, so some may have had their checks counted elsewhere during the pause. The checks of the
	 * remaining callers must see those counts.
	 */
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
