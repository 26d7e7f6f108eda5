// What all counters of one node share: its clock, its ring, the recent delay, and one limit for their keys.

import { countText, type WarningCode } from '../base/index.ts';
import { internalsOf, type Mesh, type NodeInternals } from '../mesh/index.ts';
import type { RateLimitStatus } from '../status/index.ts';
import { COUNTER_LIMITS } from './limits.ts';
import { RecentDelay } from './recent-delay.ts';
import { SharedRing } from './shared-ring.ts';
import type { Table } from './table.ts';

const WARNING_MS = 60_000;
/**
 * The heap size that allows the full number of keys, which take about half of it. A smaller heap allows proportionally
 * fewer.
 */
const FULL_HEAP_BYTES = 256 * 2 ** 20;

/** The counters of one name, as their host sees them. */
export interface Hosted {
	readonly status: RateLimitStatus;
	readonly table: Table;
	noteEvicted(keys: number): void;
}

export class Host<Counters extends Hosted = Hosted> {
	readonly mesh: Mesh;
	readonly scope: NodeInternals['scope'];
	readonly byName: Map<string, Counters> = new Map();
	readonly ring: SharedRing = new SharedRing();
	readonly delay: RecentDelay;
	readonly #keysMax: number;
	readonly #startedAt: number;
	readonly #warnedAt = new Map<WarningCode, number>();

	constructor(mesh: Mesh) {
		const { scope, status } = internalsOf(mesh);
		this.mesh = mesh;
		this.scope = scope;
		this.delay = new RecentDelay(scope.runtime.clock);
		this.#keysMax = Math.floor(COUNTER_LIMITS.keys * Math.min(1, scope.runtime.heapLimitBytes / FULL_HEAP_BYTES));
		this.#startedAt = scope.runtime.clock.now();
		status.rateLimits = () => [...this.byName.values()].map((counters) => counters.status);
	}

	/**
	 * The time in whole milliseconds. It includes suspensions of the machine, and ignores changes of the system clock.
	 */
	now(): number {
		const { clock } = this.scope.runtime;
		return clock.wallMs(clock.now()) - clock.wallMs(this.#startedAt);
	}

	/** Evicts from the fullest slot, so that a flood of keys for one name does not evict the counts of another name. */
	enforceLimit(): void {
		while (this.#size > this.#keysMax) {
			const slots = [...this.byName].map(([name, counters]) => ({ name, counters, ...counters.table.fullest }));
			const { name, counters, slot } = slots.reduce((a, b) => (b.size > a.size ? b : a));
			const counts = counters.table.evict(slot, this.now()).filter((count) => count > 0);
			if (counts.length === 0) continue;
			counters.noteEvicted(counts.length);
			const problem = `this process holds ${countText(this.#keysMax)} keys of counters`;
			const effect = `so it forgets the lowest counts of ${JSON.stringify(name)}, now up to ${counts.at(-1)}`;
			const room = this.#keysMax < COUNTER_LIMITS.keys ? 'a larger heap' : 'more processes';
			this.warn('MESH_COUNTERS_FULL', `${problem}, ${effect}; use fewer keys, a shorter window or ${room}`);
		}
	}

	/** Warns at most once a minute for each code, because each check could cause a warning. */
	warn(code: WarningCode, message: string): void {
		const now = this.scope.runtime.clock.now();
		if (now - (this.#warnedAt.get(code) ?? Number.NEGATIVE_INFINITY) < WARNING_MS) return;
		this.#warnedAt.set(code, now);
		this.scope.warn(code, message);
	}

	get #size(): number {
		let size = 0;
		for (const { table } of this.byName.values()) size += table.size;
		return size;
	}
}
