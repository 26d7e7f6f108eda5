// Warns of jobs that run nowhere, and of groups in which a quorum guarantees nothing.

import type { Instant } from '../../swim/index.ts';
import { Batches, type GroupContext, jobsText, listText, type Wait } from './context.ts';
import type { Job } from './job.ts';
import type { Leases } from './leases.ts';
import type { JobMessage } from './protocol.ts';

/** Members need time to start and to register their jobs. */
const GRACE_MS = 5_000;
/** An owner can remove a job at any time. */
const RECHECK_MS = 60_000;

const ADVICE: Partial<Record<Wait['reason'], string>> = {
	'no-owner': 'check the tags and weights of the members',
	'not-registered': 'call own on every member, or use mesh.group(tags).own',
	'group-too-small': 'start more members, or check for a partition',
};

/** What is known about a job while its owner stays the same. */
interface Entry {
	readonly owner: string | undefined;
	findAt: Instant;
	/** The round of the latest `find`. */
	round?: number;
	isMissing: boolean;
}

export class Coverage {
	readonly #context: GroupContext;
	readonly #leases: Leases;
	readonly #entries = new WeakMap<Job, Entry>();
	/** When to report the current problem of a job; infinite once it was reported. */
	readonly #warnAt = new WeakMap<Job, Instant>();
	#isUnsafe = false;

	constructor(context: GroupContext, leases: Leases) {
		this.#context = context;
		this.#leases = leases;
	}

	step(now: Instant): void {
		const jobs = [...this.#context.jobs].filter(({ isRemoved }) => !isRemoved);
		this.#find(now, jobs);
		this.#warnOfGaps(now, jobs);
		this.#warnOfUnsafeQuorum(jobs.filter(({ quorum }) => quorum));
	}

	missing(now: Instant, { round, ids }: JobMessage): void {
		const missing = new Set(ids);
		for (const job of this.#context.jobs) {
			const entry = this.#entries.get(job);
			if (entry?.round !== round) continue;
			entry.isMissing = missing.has(job.id);
			if (!entry.isMissing) entry.findAt = now + RECHECK_MS;
			this.#context.wakeAt(now);
		}
	}

	/** The new process may have other jobs. */
	restarted(name: string): void {
		for (const job of this.#context.jobs) if (job.owner === name) this.#entries.delete(job);
	}

	/** Defined if no member can run the job. */
	wait(job: Job): Wait | undefined {
		if (job.owner === undefined) return { reason: 'no-owner', detail: `no member of ${this.#context.label} owns keys` };
		const entry = this.#entries.get(job);
		if (entry?.isMissing && entry.owner === job.owner)
			return { reason: 'not-registered', detail: `the owner ${job.owner} has not registered the key` };
		return this.#leases.shortage(job);
	}

	#find(now: Instant, jobs: readonly Job[]): void {
		const context = this.#context;
		const finds = new Batches();
		for (const job of jobs) {
			const { owner } = job;
			const known = this.#entries.get(job);
			const entry = known && known.owner === owner ? known : { owner, findAt: now + GRACE_MS, isMissing: false };
			this.#entries.set(job, entry);
			if (owner === undefined || owner === context.name || !context.peers.has(owner)) continue;
			if (now >= entry.findAt) {
				finds.add(owner, job);
				entry.findAt = now + GRACE_MS;
			}
			context.wakeAt(entry.findAt);
		}
		for (const [owner, batch] of finds) {
			void context.send([owner], 'find', batch);
			for (const job of batch) this.#entries.get(job)!.round = context.round;
		}
	}

	#warnOfGaps(now: Instant, jobs: readonly Job[]): void {
		const due = new Batches();
		for (const job of jobs) {
			const wait = this.wait(job);
			if (!wait) {
				this.#warnAt.delete(job);
				continue;
			}
			// A `find` has already waited for the grace period.
			const at = this.#warnAt.get(job) ?? (wait.reason === 'not-registered' ? now : now + GRACE_MS);
			this.#warnAt.set(job, now < at ? at : Number.POSITIVE_INFINITY);
			if (now < at) this.#context.wakeAt(at);
			else due.add(`${wait.detail}; ${ADVICE[wait.reason]}`, job);
		}
		for (const [text, batch] of due)
			this.#context.scope.warn('MESH_JOB_NOT_RUNNING', `no reachable member runs ${jobsText(batch)}: ${text}`);
	}

	#warnOfUnsafeQuorum(jobs: readonly Job[]): void {
		const problem = jobs.length > 0 ? this.#quorumProblem(jobs) : undefined;
		if (problem && !this.#isUnsafe) this.#context.scope.warn('MESH_QUORUM_UNSAFE', problem);
		this.#isUnsafe = problem !== undefined;
	}

	#quorumProblem(jobs: readonly Job[]): string | undefined {
		const { members, peers, label } = this.#context;
		const outgrown = jobs.filter(({ quorum }) => members.length >= 2 * quorum!);
		if (outgrown[0]) {
			const safe = Math.floor(members.length / 2) + 1;
			return `a partition can run ${jobsText(outgrown)} twice: quorum ${outgrown[0].quorum} is not a majority of the ${members.length} members of ${label}; use a quorum of at least ${safe}`;
		}
		if (peers.size === members.length) return undefined;
		const older = listText(members.map(({ name }) => name).filter((name) => !peers.has(name)));
		return `${older} cannot vote, and may run ${jobsText(jobs)} without a quorum; upgrade these members, or use a group without them`;
	}
}
