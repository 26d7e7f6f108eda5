// Jobs with a quorum: claims votes in numbered rounds, and aborts a job whose lease has expired.

import type { Instant } from '../../swim/index.ts';
import type { GroupContext, Wait } from './context.ts';
import type { Job } from './job.ts';
import { type JobMessage, LEASE_MS, POLL_MS } from './protocol.ts';

const NEVER = Number.POSITIVE_INFINITY;
const RENEW_MS = 1_000;
/** Every claim lists all jobs. Only short ones are repeated early, or an overloaded group would add to its load. */
const SHORT_CLAIM = 64;

interface Round {
	readonly beganAt: Instant;
	readonly majority: number;
	readonly voters: Set<string>;
	readonly votes: Map<Job, number>;
}

export class Leases {
	readonly #context: GroupContext;
	/** The jobs of the next round. */
	readonly #claimed = new Set<Job>();
	/** The rounds that can still give a lease, by number. */
	readonly #rounds = new Map<number, Round>();
	/** Jobs that another member still runs. Claiming them would take the votes of restarted voters from that run. */
	readonly #rivals = new Map<Job, { readonly name: string; readonly until: Instant }>();
	#claimedAt: Instant = Number.NEGATIVE_INFINITY;
	/** No lease or rival expires earlier. */
	#expiresAt: Instant = NEVER;
	#hasAdded = false;
	#hasReturned = false;

	constructor(context: GroupContext) {
		this.#context = context;
	}

	get #majority(): number {
		return Math.floor(this.#context.members.length / 2) + 1;
	}

	/** Called whenever the job or the group has changed. */
	update(job: Job): void {
		if (!job.term) this.#rivals.delete(job);
		if (this.#needsVotes(job) === this.#claimed.has(job)) return;
		if (this.#claimed.delete(job)) {
			// The next claim returns the votes, so responses that are still in flight must not count.
			job.leaseUntil = Number.NEGATIVE_INFINITY;
			for (const { votes } of this.#rounds.values()) votes.delete(job);
			this.#hasReturned = true;
		} else {
			this.#claimed.add(job);
			this.#hasAdded = true;
		}
	}

	/** Returns whether this node has votes to renew or return. */
	step(now: Instant): boolean {
		if (now >= this.#expiresAt) this.#expire(now);
		if (now >= this.#nextClaimAt(now)) this.#claim(now);
		const claimAt = this.#nextClaimAt(now);
		this.#context.wakeAt(Math.min(this.#expiresAt, claimAt));
		return claimAt < NEVER;
	}

	granted(now: Instant, from: string, message: JobMessage): void {
		const round = this.#rounds.get(message.round);
		if (!round?.voters.delete(from)) return;
		const ids = new Set(message.ids);
		const until = round.beganAt + LEASE_MS;
		for (const [job, before] of round.votes) {
			if (!ids.has(job.id)) continue;
			round.votes.set(job, before + 1);
			if (before + 1 !== Math.max(job.quorum!, round.majority)) continue;
			if (now >= job.leaseUntil) {
				// After a stall, this can come before the timer. Once `held` was false, it must stay false.
				job.abort();
				this.#context.wakeAt(now);
			}
			if (round.votes.has(job)) job.leaseUntil = Math.max(job.leaseUntil, until);
		}
		this.#expireBy(until);
	}

	/** Learns from the claim of another member which jobs it still runs. */
	observe(now: Instant, name: string, { ids, running = 0 }: JobMessage): void {
		let runs: Set<string> | undefined;
		for (const job of this.#context.held) {
			if (!job.quorum || !job.term || job.isStarted) continue;
			runs ??= new Set(ids.slice(0, running));
			if (runs.has(job.id)) this.#rivals.set(job, { name, until: now + LEASE_MS });
			else if (this.#rivals.get(job)?.name === name) this.#rivals.delete(job);
			this.update(job);
		}
		if (runs) this.#expireBy(now + LEASE_MS);
		if (this.#hasAdded || this.#hasReturned) this.#context.wakeAt(now);
	}

	/** Why a job that this node holds has no lease. */
	wait(job: Job): Wait {
		const rival = this.#rivals.get(job);
		if (rival) return { reason: 'hand-over', detail: `the previous run on ${rival.name} has not ended` };
		const votes = Math.max(0, ...Array.from(this.#rounds.values(), (round) => round.votes.get(job) ?? 0));
		return { reason: 'votes', detail: `it has ${votes} of ${this.needed(job)} votes` };
	}

	needed(job: Job): number {
		return Math.max(job.quorum!, this.#majority);
	}

	/** An aborted job keeps its votes until its run has ended. */
	#needsVotes(job: Job): boolean {
		if (!job.quorum) return false;
		const mayWin = !this.#rivals.has(job) && this.#context.peers.size >= this.needed(job);
		return job.isStarted || job.isActive || (job.term !== undefined && mayWin);
	}

	#expireBy(at: Instant): void {
		this.#expiresAt = Math.min(this.#expiresAt, at);
		this.#context.wakeAt(at);
	}

	#expire(now: Instant): void {
		this.#expiresAt = NEVER;
		for (const [job, { until }] of this.#rivals) {
			if (now < until) this.#expireBy(until);
			else this.#rivals.delete(job);
			this.update(job);
		}
		for (const job of this.#claimed) {
			if (now < job.leaseUntil) this.#expireBy(job.leaseUntil);
			else job.abort();
		}
	}

	#nextClaimAt(now: Instant): Instant {
		const claimed = this.#claimed;
		const isShort = claimed.size <= SHORT_CLAIM;
		if (this.#hasAdded || this.#hasReturned) return isShort ? now : this.#claimedAt + POLL_MS;
		if (claimed.size === 0) return NEVER;
		return this.#claimedAt + (isShort && [...claimed].some((job) => now >= job.leaseUntil) ? POLL_MS : RENEW_MS);
	}

	#claim(now: Instant): void {
		const context = this.#context;
		for (const [number, { beganAt }] of this.#rounds) if (beganAt + LEASE_MS <= now) this.#rounds.delete(number);
		const running: Job[] = [];
		const waiting: Job[] = [];
		const votes = new Map<Job, number>();
		for (const job of this.#claimed) {
			(job.isStarted || job.isActive ? running : waiting).push(job);
			votes.set(job, 0);
		}
		const sent = context.send(context.peers, 'claim', running.concat(waiting), { running: running.length });
		this.#rounds.set(context.round, { beganAt: now, majority: this.#majority, voters: new Set(context.peers), votes });
		// Votes that a leaving node fails to return delay its successor until they expire.
		if (this.#hasReturned) void context.scope.track(context.scope.within(POLL_MS, sent));
		this.#claimedAt = now;
		this.#hasAdded = false;
		this.#hasReturned = false;
	}
}
