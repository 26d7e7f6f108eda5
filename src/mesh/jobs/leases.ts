// Tasks with a quorum: requests votes in numbered rounds, and aborts a task whose lease has expired.

import type { Instant } from '../../swim/index.ts';
import { type GroupContext, majorityOf, votesNeeded } from './context.ts';
import { type JobMessage, LEASE_MS, NEVER, POLL_MS, VOTE_REQUEST } from './protocol.ts';
import type { Wait } from './reports.ts';
import type { Task } from './task.ts';

const RENEW_MS = 1_000;
/**
 * A request with at most this many tasks is sent at once after a change, and repeated early while a task has no lease.
 * Every request lists all tasks, so doing that with long requests would add to the load of an overloaded group.
 */
const SHORT_REQUEST = 64;

/** A task from its first vote request until its votes are returned. */
interface Candidate {
	readonly task: Task;
	isReturned: boolean;
	/** Whether all voters have responded to a round, and some but too few have voted for it. */
	isSplit: boolean;
	/** The votes received since the latest request, and between the two latest. Only for the status. */
	votes: number;
	earlierVotes: number;
}

interface Round {
	readonly beganAt: Instant;
	readonly majority: number;
	readonly voters: Set<string>;
	/** In the order of the request, which the responses keep. */
	readonly candidates: readonly Candidate[];
	readonly votes: Uint32Array;
}

export class Leases {
	readonly #context: GroupContext;
	/** The tasks of the next round. */
	readonly #candidates = new Map<Task, Candidate>();
	/** The rounds that can still give a lease, by number. */
	readonly #rounds = new Map<number, Round>();
	/**
	 * The tasks that another member still runs. This node requests no votes for them, because restarted voters would
	 * grant those, and the running task could lose its lease.
	 */
	readonly #rivals = new Map<Task, { readonly name: string; readonly until: Instant }>();
	#requestedAt: Instant = Number.NEGATIVE_INFINITY;
	/** No lease or rival expires earlier. */
	#expiresAt: Instant = NEVER;
	#hasAdded = false;
	#hasReturned = false;
	/** Whether all voters have responded to a round since the latest request, and too few have renewed a lease. */
	#isRenewalRefused = false;

	constructor(context: GroupContext) {
		this.#context = context;
	}

	/** Called whenever the task or the group has changed. */
	update(task: Task): void {
		if (!task.term) this.#rivals.delete(task);
		const candidate = this.#candidates.get(task);
		if (this.#needsVotes(task) === (candidate !== undefined)) return;
		if (candidate) {
			this.#candidates.delete(task);
			// The next request returns the votes, so responses that are still in flight must not count.
			task.leaseUntil = Number.NEGATIVE_INFINITY;
			candidate.isReturned = true;
			this.#hasReturned = true;
		} else {
			this.#candidates.set(task, { task, isReturned: false, isSplit: false, votes: 0, earlierVotes: 0 });
			this.#hasAdded = true;
		}
	}

	/** Returns whether this node has votes to renew or return. */
	step(now: Instant): boolean {
		if (now >= this.#expiresAt) this.#expire(now);
		if (now >= this.#nextRequestAt(now)) this.#requestVotes(now);
		const requestAt = this.#nextRequestAt(now);
		this.#context.wakeAt(Math.min(this.#expiresAt, requestAt));
		return requestAt < NEVER;
	}

	granted(now: Instant, from: string, message: JobMessage): void {
		const round = this.#rounds.get(message.round);
		if (!round?.voters.delete(from)) return;
		const { candidates, votes, majority } = round;
		const until = round.beganAt + LEASE_MS;
		for (let i = 0, next = 0; i < candidates.length && next < message.ids.length; i++) {
			const candidate = candidates[i]!;
			const { task } = candidate;
			if (task.id !== message.ids[next]) continue;
			next++;
			const count = ++votes[i]!;
			candidate.votes = Math.max(candidate.votes, count);
			if (candidate.isReturned || count !== Math.max(task.quorum!, majority)) continue;
			if (now >= task.leaseUntil) {
				// After a stall, this can come before the timer. Once `held` was false, it must stay false.
				task.abort();
				this.#context.wakeAt(now);
			}
			if (!candidate.isReturned) task.leaseUntil = Math.max(task.leaseUntil, until);
		}
		if (round.voters.size === 0) this.#noteSplits(now, round);
		this.#expireBy(until);
	}

	/** Whether the task has received some votes, but too few for a lease. Another member may need those votes. */
	isSplit(task: Task): boolean {
		return this.#candidates.get(task)?.isSplit === true;
	}

	/** Learns from the vote request of another member which tasks it still runs. */
	observe(now: Instant, name: string, { ids, running = 0 }: JobMessage): void {
		let runs: Set<string> | undefined;
		for (const task of this.#context.held) {
			if (!task.quorum || !task.term || task.isStarted || (running === 0 && !this.#rivals.has(task))) continue;
			runs ??= new Set(ids.slice(0, running));
			if (runs.has(task.id)) this.#rivals.set(task, { name, until: now + LEASE_MS });
			else if (this.#rivals.get(task)?.name === name) this.#rivals.delete(task);
			this.update(task);
		}
		if (runs) this.#expireBy(now + LEASE_MS);
		if (this.#hasAdded || this.#hasReturned) this.#context.wakeAt(now);
	}

	/** Why a task that this node holds has no lease. */
	wait(task: Task): Wait {
		const rival = this.#rivals.get(task);
		if (rival) return { reason: 'hand-over', detail: `the previous run on ${rival.name} has not ended` };
		const { votes = 0, earlierVotes = 0 } = this.#candidates.get(task) ?? {};
		return {
			reason: 'votes',
			detail: `it has ${Math.max(votes, earlierVotes)} of ${votesNeeded(this.#context, task)} votes`,
		};
	}

	/** An aborted task keeps its votes until its run has ended. */
	#needsVotes(task: Task): boolean {
		if (!task.quorum) return false;
		const mayWin = !this.#rivals.has(task) && this.#context.peers.size >= votesNeeded(this.#context, task);
		return task.isStarted || task.isActive || (task.term !== undefined && !task.isBackingOff && mayWin);
	}

	#noteSplits(now: Instant, { beganAt, candidates, votes }: Round): void {
		for (const [i, candidate] of candidates.entries()) {
			const { leaseUntil } = candidate.task;
			candidate.isSplit = votes[i]! > 0 && now >= leaseUntil;
			// A rival may hold a vote only for a moment, so the request is repeated before the lease ends.
			this.#isRenewalRefused ||= now < leaseUntil && leaseUntil < beganAt + LEASE_MS;
			if (candidate.isSplit || this.#isRenewalRefused) this.#context.wakeAt(now);
		}
	}

	#expireBy(at: Instant): void {
		this.#expiresAt = Math.min(this.#expiresAt, at);
		this.#context.wakeAt(at);
	}

	#expire(now: Instant): void {
		this.#expiresAt = NEVER;
		for (const [task, { until }] of this.#rivals) {
			if (now < until) this.#expireBy(until);
			else this.#rivals.delete(task);
			this.update(task);
		}
		for (const task of this.#candidates.keys()) {
			if (now < task.leaseUntil) this.#expireBy(task.leaseUntil);
			else task.abort();
		}
	}

	#nextRequestAt(now: Instant): Instant {
		const candidates = this.#candidates;
		const isShort = candidates.size <= SHORT_REQUEST;
		if (this.#hasAdded || this.#hasReturned) return isShort ? now : this.#requestedAt + POLL_MS;
		if (candidates.size === 0) return NEVER;
		const isUrgent =
			isShort && (this.#isRenewalRefused || [...candidates.keys()].some((task) => now >= task.leaseUntil));
		return this.#requestedAt + (isUrgent ? POLL_MS : RENEW_MS);
	}

	#requestVotes(now: Instant): void {
		const context = this.#context;
		for (const [number, { beganAt }] of this.#rounds) if (beganAt + LEASE_MS <= now) this.#rounds.delete(number);
		const running: Candidate[] = [];
		const waiting: Candidate[] = [];
		for (const candidate of this.#candidates.values()) {
			(candidate.task.isStarted || candidate.task.isActive ? running : waiting).push(candidate);
			candidate.earlierVotes = candidate.votes;
			candidate.votes = 0;
		}
		const candidates = running.concat(waiting);
		const sent = context.send(
			context.peers,
			VOTE_REQUEST,
			candidates.map(({ task }) => task),
			{ running: running.length },
		);
		const votes = new Uint32Array(candidates.length);
		this.#rounds.set(context.round, {
			beganAt: now,
			majority: majorityOf(context.members),
			voters: new Set(context.peers),
			candidates,
			votes,
		});
		// Votes that a leaving node fails to return delay its successor until they expire.
		if (this.#hasReturned) void context.scope.track(context.scope.within(POLL_MS, sent));
		this.#requestedAt = now;
		this.#isRenewalRefused = false;
		this.#hasAdded = false;
		this.#hasReturned = false;
	}
}
