// Jobs without a quorum that this node no longer holds: tells the next runner of their runs, and when those have ended.

import type { Instant } from '../../swim/index.ts';
import { Batches, type GroupContext } from './context.ts';
import type { Job } from './job.ts';
import { BUSY_TIMEOUT_MS, POLL_MS, TIMEOUT_MS } from './protocol.ts';
import type { StandIns } from './stand-ins.ts';

/**
 * Each `ended` makes both members look at all jobs of the move. So the next one gathers the ends of 1 ms for this many
 * runs that are still active.
 */
const RUNS_PER_GATHERING_MS = 10;
const GATHERING_MS_MAX = 100;

/** A term that has ended after its job had started: the job has moved, or was removed or restarted. */
interface Departure {
	readonly since: Instant;
	/** The members that know of the run. */
	readonly notified: Set<string>;
	/** The members that have asked for the job since, and so may start it. */
	readonly askers: Set<string>;
	/** Whether this was the latest run anywhere, and no member has been told so yet. */
	isLatest: boolean;
	remindAt: Instant;
}

export class Departures {
	readonly #context: GroupContext;
	readonly #standIns: StandIns;
	readonly #departures = new Map<Job, Departure>();
	#endedAt: Instant = Number.NEGATIVE_INFINITY;

	constructor(context: GroupContext, standIns: StandIns) {
		this.#context = context;
		this.#standIns = standIns;
	}

	add(now: Instant, job: Job, isLatest: boolean): void {
		const notified = new Set([this.#context.name]);
		this.#departures.set(job, { since: now, notified, askers: new Set(), isLatest, remindAt: now });
	}

	/** Places the removed jobs, which `OwnJobs` no longer tracks, because their runs may not have ended. */
	followRing(): void {
		for (const job of this.#departures.keys()) if (job.isRemoved) this.#standIns.place(job);
	}

	/** A member has asked for the jobs `ids`, and is told that `idle` do not run here. */
	noteCheck(from: string, ids: readonly string[], idle: ReadonlySet<string>): void {
		if (this.#departures.size === 0) return;
		const asked = new Set(ids);
		for (const [{ id }, { askers, notified }] of this.#departures) {
			if (asked.has(id)) askers.add(from);
			if (idle.has(id)) notified.add(from);
		}
	}

	/** Notifies each runner in turn, because a node learns of the members one by one when a partition heals. */
	step(now: Instant): void {
		const context = this.#context;
		const gathersUntil = this.#endedAt + this.#gatheringMs();
		if (now < gathersUntil) {
			context.wakeAt(gathersUntil);
			return;
		}
		const [yielded, stopping, ended] = [new Batches(), new Batches(), new Batches()];
		for (const [job, departure] of this.#departures) {
			const { runner, isActive } = job;
			const isOver = now >= departure.since + (isActive ? BUSY_TIMEOUT_MS : TIMEOUT_MS);
			if (isOver) this.#departures.delete(job);
			if (runner === undefined) continue;
			if (!isOver && !departure.notified.has(runner)) yielded.add(runner, job);
			departure.notified.add(runner);
			const heir = this.#heir(job, departure);
			if (heir) ended.add(heir, job);
			// The runner checks only the members of the group, which this node has left by changing its tags.
			if (isOver || !isActive || context.peers.has(context.name)) continue;
			if (now >= departure.remindAt) {
				// This node may not learn to whom the owner lends the job.
				for (const name of context.peers) stopping.add(name, job);
				departure.remindAt = now + POLL_MS;
			}
			context.wakeAt(departure.remindAt);
		}
		yielded.send(context, 'yielded');
		stopping.send(context, 'stopping');
		for (const [name, jobs] of ended) {
			this.#endedAt = now;
			const sent = context.send([name], 'ended', jobs);
			// `leave` waits for it, because the members ignore a node that has left.
			if (!context.mayRun) void context.scope.track(context.scope.within(POLL_MS, sent));
		}
	}

	#gatheringMs(): number {
		let active = 0;
		for (const job of this.#departures.keys()) if (job.isActive) active++;
		return Math.min(GATHERING_MS_MAX, Math.floor(active / RUNS_PER_GATHERING_MS));
	}

	/**
	 * The member that may start the job without the first second. There is at most one, and none if another member has
	 * asked for the job, because the two may not know of each other yet.
	 */
	#heir(job: Job, departure: Departure): string | undefined {
		const { name, mayRun } = this.#context;
		if (!departure.isLatest || this.#context.tasksOf(job.id).some(({ term, isActive }) => term || isActive)) return;
		// A node that leaves is still the runner in its own view. If it is a borrower, only the owner knows who is next.
		const isLeavingOwner = !mayRun && job.owner === name;
		const heir = job.runner !== name ? job.runner : isLeavingOwner ? this.#standIns.successor(job) : undefined;
		if (heir === undefined) return undefined;
		departure.isLatest = false;
		departure.notified.add(heir);
		return [...departure.askers].every((asker) => asker === heir) ? heir : undefined;
	}
}
