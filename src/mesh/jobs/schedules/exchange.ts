// Keeps the other members up to date on the schedules of one group, in one message of each type for each step.

import type { GroupContext } from '../context.ts';
import type { JobMessage, Row } from '../protocol.ts';
import { type Ledger, rowOf } from './ledger.ts';
import type { Schedule } from './schedule.ts';

/** How long `leave` waits for the members to learn what this node knows. */
const FLUSH_MS = 1_000;

export class Exchange {
	readonly #context: GroupContext;
	readonly #ledger: Ledger;
	readonly #queries = new Set<Schedule>();
	readonly #updates = new Set<Schedule>();
	readonly #settled = new Map<Schedule, Row>();
	/** The members that have been sent all schedules. */
	#synced: ReadonlySet<string> = new Set();

	constructor(context: GroupContext, ledger: Ledger) {
		this.#context = context;
		this.#ledger = ledger;
	}

	/** Queues a `sync`, which sends what this node knows of the schedule. Members that know more respond to it. */
	query(schedule: Schedule): void {
		this.#queries.add(schedule);
	}

	/** Announces a new plan. If a `settle` is queued for the schedule, that message already carries the plan. */
	replan(schedule: Schedule): void {
		if (!this.#settled.has(schedule)) this.#queries.add(schedule);
	}

	/** Announces an outcome, or that this node has removed the schedule. */
	update(schedule: Schedule): void {
		this.#updates.add(schedule);
	}

	/** Announces the end of a claim. `dueAt` is the claimed due time if the claim has succeeded, and otherwise 0. */
	settle(schedule: Schedule, dueAt: number): void {
		this.#settled.set(schedule, rowOf(schedule.entry, dueAt));
	}

	/** The new process knows nothing. */
	restarted(name: string): void {
		this.#synced = new Set([...this.#synced].filter((each) => each !== name));
	}

	/** Sends the queued messages. A member that is new to this node gets `all` schedules. */
	flush(all: ReadonlyMap<string, Schedule>): void {
		const { audience } = this.#context;
		const known = [...audience].filter((name) => this.#synced.has(name));
		const others = [...audience].filter((name) => !this.#synced.has(name));
		const updates = [...this.#updates].filter((each) => !this.#settled.has(each) && !this.#queries.has(each));
		this.#send(audience, 'settle', [...this.#settled.keys()], [...this.#settled.values()]);
		this.#send(known, 'sync', [...this.#queries]);
		if (others.length > 0) this.#send(others, 'sync', [...all.values()]);
		this.#send(known, 'synced', updates);
		this.#synced = audience;
		this.#settled.clear();
		this.#queries.clear();
		this.#updates.clear();
	}

	#send(to: Iterable<string>, type: JobMessage['type'], schedules: readonly Schedule[], settled?: Row[]): void {
		const { scope, name } = this.#context;
		const others = [...to].filter((each) => each !== name);
		if (schedules.length === 0 || others.length === 0) return;
		const rows = settled ?? schedules.map(({ entry }) => rowOf(entry));
		const notes = schedules.map(({ entry }) => this.#ledger.note(entry, type));
		void scope.track(scope.within(FLUSH_MS, this.#context.send(others, type, schedules, { rows, notes })));
	}
}
