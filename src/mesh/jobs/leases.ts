// Jobs with a quorum: claims votes in numbered rounds, and aborts a job whose lease has expired.

import type { Instant } from '../../swim/index.ts';
import type { GroupContext, Wait } from './context.ts';
import type { Job } from './job.ts';
import { type JobMessage, LEASE_MS, POLL_MS } from './protocol.ts';

const RENEW_MS = 1_000;

interface Round {
	readonly beganAt: Instant;
	readonly majority: number;
	readonly voters: Set<string>;
	readonly votes: Map<Job, number>;
}

export class Leases {
	readonly #context: GroupContext;
	/** The jobs of the latest round. */
	readonly #claimed = new Set<Job>();
	/** The rounds that can still give a lease, by number. */
	readonly #rounds = new Map<number, Round>();
	#claimedAt: Instant = Number.NEGATIVE_INFINITY;

	constructor(context: GroupContext) {
		this.#context = context;
	}

	get #majority(): number {
		return Math.floor(this.#context.members.length / 2) + 1;
	}

	step(now: Instant): void {
		const context = this.#context;
		const claimed = this.#claimed;
		for (const job of claimed) {
			if (now < job.leaseUntil) context.wakeAt(job.leaseUntil);
			else job.abort();
		}
		const returned = [...claimed].filter((job) => !this.#needsVotes(job));
		const added = [...context.jobs].filter((job) => !claimed.has(job) && this.#needsVotes(job));
		for (const job of returned) this.#forget(job);
		for (const job of added) claimed.add(job);
		if (claimed.size + returned.length === 0) return;
		const intervalMs = [...claimed].every((job) => now < job.leaseUntil) ? RENEW_MS : POLL_MS;
		if (returned.length + added.length > 0 || now >= this.#claimedAt + intervalMs) {
			const sent = this.#claim(now);
			// Votes that a leaving node fails to return delay its successor until they expire.
			if (returned.length > 0) void context.scope.track(context.scope.within(POLL_MS, sent));
		}
		context.wakeAt(this.#claimedAt + intervalMs);
	}

	granted(now: Instant, from: string, message: JobMessage): void {
		const round = this.#rounds.get(message.round);
		if (!round?.voters.delete(from)) return;
		const ids = new Set(message.ids);
		for (const [job, before] of round.votes) {
			if (!ids.has(job.id)) continue;
			round.votes.set(job, before + 1);
			if (before + 1 !== Math.max(job.quorum!, round.majority)) continue;
			if (now >= job.leaseUntil) {
				// After a stall, this can come before the timer. Once `held` was false, it must stay false.
				job.abort();
				this.#context.wakeAt(now);
			}
			if (round.votes.has(job)) job.leaseUntil = Math.max(job.leaseUntil, round.beganAt + LEASE_MS);
		}
	}

	wait(now: Instant, job: Job): Wait | undefined {
		if (now < job.leaseUntil) return undefined;
		const votes = Math.max(0, ...Array.from(this.#rounds.values(), (round) => round.votes.get(job) ?? 0));
		return this.shortage(job) ?? { reason: 'votes', detail: `it has ${votes} of ${this.#needed(job)} votes` };
	}

	/** Defined if the group has too few voters for the job. */
	shortage(job: Job): Wait | undefined {
		const { peers, label } = this.#context;
		if (!job.quorum || peers.size >= this.#needed(job)) return undefined;
		const detail = `the quorum needs ${this.#needed(job)} voting members, and ${label} has ${peers.size}`;
		return { reason: 'group-too-small', detail };
	}

	#needed(job: Job): number {
		return Math.max(job.quorum!, this.#majority);
	}

	/** An aborted job keeps its votes until its run has ended. */
	#needsVotes(job: Job): boolean {
		if (!job.quorum) return false;
		return job.isStarted || job.isActive || (job.term !== undefined && !this.shortage(job));
	}

	/** The next claim returns the votes, so responses that are still in flight must not count. */
	#forget(job: Job): void {
		this.#claimed.delete(job);
		job.leaseUntil = Number.NEGATIVE_INFINITY;
		for (const { votes } of this.#rounds.values()) votes.delete(job);
	}

	#claim(now: Instant): Promise<void> {
		const context = this.#context;
		for (const [number, { beganAt }] of this.#rounds) if (beganAt + LEASE_MS <= now) this.#rounds.delete(number);
		const sent = context.send(context.peers, 'claim', this.#claimed);
		const votes = new Map(Array.from(this.#claimed, (job) => [job, 0]));
		this.#rounds.set(context.round, { beganAt: now, majority: this.#majority, voters: new Set(context.peers), votes });
		this.#claimedAt = now;
		return sent;
	}
}
