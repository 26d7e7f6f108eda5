// Decides where a job of `own` runs: on the first member in its ring order that has it and is not backing off.

import type { RingView } from '../../ring/index.ts';
import type { JobStatus } from '../../status/index.ts';
import { type Instant, supports } from '../../swim/index.ts';
import { Batches, type GroupContext, othersOf } from './context.ts';
import type { BackOff, Job } from './job.ts';
import { GRACE_MS } from './outage.ts';
import { type JobMessage, VOTE_REQUEST } from './protocol.ts';

/** What keeps members from running a job. */
interface Obstacles {
	/** The members that lack the job, and whether each has said so since the last refresh. */
	readonly lacking: Map<string, boolean>;
	readonly backOffs: Map<string, BackOff>;
	/** The members on which the application has stopped the job. They are not passed over, so it starts nowhere else. */
	readonly stopped: Set<string>;
}

export class StandIns {
	readonly #context: GroupContext;
	readonly #registered: ReadonlySet<Job>;
	readonly #changed: (job: Job) => void;
	/** Only the jobs that have any. */
	readonly #obstacles = new Map<Job, Obstacles>();
	readonly #unannounced = new Set<Job>();
	readonly #finds = new Batches();
	#refreshAt: Instant = 0;

	/** `changed` is called for each job whose place may have changed without a change of the ring. */
	constructor(context: GroupContext, registered: ReadonlySet<Job>, changed: (job: Job) => void) {
		this.#context = context;
		this.#registered = registered;
		this.#changed = changed;
	}

	/**
	 * Sets the owner of the job, which is the first member that has it, and the owner's back-off. Only an owner has a
	 * stand-in for its back-off, so at most two members try a failing job.
	 */
	place(job: Job, ring: RingView = this.#context.ring): void {
		// Each change of the ring places all jobs, and even a lookup in an empty map is then noticeable.
		const obstacles = this.#obstacles.size > 0 && this.#obstacles.get(job);
		if (!obstacles) {
			job.assign(ring.owner(job.key));
			return;
		}
		const { lacking, stopped, backOffs } = obstacles;
		const candidates = this.#candidates(job);
		const owner = candidates[0] ?? ring.owner(job.key);
		for (const member of stopped) if (!candidates.includes(member)) stopped.delete(member);
		if (lacking.size > 0 && candidates[0] && owner !== job.owner && owner !== this.#context.name)
			this.#finds.add(candidates[0], job);
		job.assign(owner);
		job.isMissing = owner !== undefined && lacking.has(owner);
		job.ownerBackOff = owner === undefined ? undefined : backOffs.get(owner);
	}

	/** The member that would run the job without this node. */
	successor(job: Job): string | undefined {
		const candidates = this.#candidates(job);
		const index = candidates.indexOf(this.#context.name);
		return index < 0 ? undefined : candidates[index + 1];
	}

	/** Records the back-off of a job that this node holds. Returns its stand-in if that has just been chosen. */
	lend(job: Job): string | undefined {
		const { name } = this.#context;
		const before = this.#obstacles.get(job)?.backOffs.get(name);
		if (!job.isBackingOff) {
			if (before) this.#update(job, ({ backOffs }) => backOffs.delete(name));
			return undefined;
		}
		// A loan is for a key, so another function with that key would run twice.
		const mayLend = job.owner === name && this.#context.tasksOf(job.id).length === 1;
		const standIn = mayLend ? this.successor(job) : undefined;
		if (before?.until === job.retryAt && before.standIn === standIn) return undefined;
		this.#update(job, ({ backOffs }) => backOffs.set(name, { until: job.retryAt, standIn }));
		this.#unannounced.add(job);
		return standIn;
	}

	remove(job: Job): void {
		this.#obstacles.delete(job);
		this.#unannounced.delete(job);
		job.isMissing = false;
		job.ownerBackOff = undefined;
	}

	/** Learns from a message of another member which jobs it can run. */
	receive(now: Instant, from: string, { type, ids, running, removed = [], backOffs }: JobMessage): void {
		if (type === 'missing' || type === 'removed') {
			for (const job of this.#jobsOf(type === 'removed' ? ids : removed)) this.#noteStop(job, from);
			if (type === 'missing') for (const job of this.#jobsOf(ids)) this.#noteLack(job, from);
		} else if (type === 'lend') {
			for (const [i, [waitMs, standIn]] of backOffs!.entries())
				for (const job of this.#jobsOf([ids[i]!])) this.#noteJob(job, from, { until: now + waitMs, standIn });
		} else if ((type === 'check' || type === VOTE_REQUEST) && this.#obstacles.size > 0) {
			// The sender is about to start these jobs. Its running ones may have been removed.
			for (const job of this.#jobsOf(ids.slice(running))) if (this.#obstacles.has(job)) this.#noteJob(job, from);
		}
	}

	step(now: Instant): void {
		const context = this.#context;
		if (this.#obstacles.size > 0) {
			if (now >= this.#refreshAt) this.#refresh(now);
			context.wakeAt(this.#refreshAt);
		}
		this.#finds.send(context, 'find');
		this.#finds.clear();
		this.#announce(now);
	}

	/** Defined if the job may be away from the owner of its key. `isDown`: its runner is known not to run it. */
	status(now: Instant, job: Job, isDown: boolean): Pick<JobStatus, 'owner' | 'standIn'> | undefined {
		const obstacles = this.#obstacles.get(job);
		const owner = obstacles && this.#context.ring.owner(job.key);
		const member = job.runner;
		if (!obstacles || !owner || !member) return undefined;
		const isHindered = obstacles.lacking.has(member) || now < (obstacles.backOffs.get(member)?.until ?? now);
		if (member === owner || isHindered || isDown) return { owner };
		return { owner, standIn: { member, reason: job.owner === owner ? 'retry' : 'not-registered' } };
	}

	/**
	 * The first three members in ring order that may have the job. A member of 0.16.0 runs only its own keys, and is not
	 * passed over for those, because it does not say whether it has stopped a job that it lacks.
	 */
	#candidates(job: Job): string[] {
		const { ring } = this.#context;
		const { lacking, stopped } = this.#obstacles.get(job) ?? {};
		const isCandidate = (name: string, index: number): boolean =>
			this.#mayStandIn(name) ? stopped?.has(name) || !lacking?.has(name) : index === 0;
		for (let count = (lacking?.size ?? 0) + 3; ; count *= 2) {
			const order = ring.owners(job.key, count);
			const candidates = order.filter(isCandidate);
			if (candidates.length >= 3 || order.length < count) return candidates.slice(0, 3);
		}
	}

	#mayStandIn(name: string): boolean {
		const member = this.#context.member(name);
		return member !== undefined && this.#context.peers.has(name) && supports(member, 'standIns');
	}

	#jobsOf(ids: readonly string[]): Job[] {
		return ids.flatMap((id) => this.#context.tasksOf(id) as Job[]).filter((job) => this.#registered.has(job));
	}

	#noteLack(job: Job, name: string): void {
		const lacking = this.#obstacles.get(job)?.lacking;
		if (lacking?.has(name)) lacking.set(name, true);
		else this.#update(job, (obstacles) => obstacles.lacking.set(name, true));
	}

	#noteStop(job: Job, name: string): void {
		this.#update(job, (obstacles) => {
			obstacles.stopped.add(name);
			obstacles.backOffs.delete(name);
		});
	}

	/** The member has the job. */
	#noteJob(job: Job, name: string, backOff?: BackOff): void {
		this.#update(job, (obstacles) => {
			obstacles.lacking.delete(name);
			obstacles.stopped.delete(name);
			if (backOff) obstacles.backOffs.set(name, backOff);
			else obstacles.backOffs.delete(name);
		});
	}

	#update(job: Job, change: (obstacles: Obstacles) => unknown): void {
		const obstacles: Obstacles = this.#obstacles.get(job) ?? {
			lacking: new Map(),
			backOffs: new Map(),
			stopped: new Set(),
		};
		this.#obstacles.set(job, obstacles);
		change(obstacles);
		this.place(job);
		if (obstacles.lacking.size + obstacles.backOffs.size + obstacles.stopped.size === 0) this.#obstacles.delete(job);
		this.#changed(job);
	}

	/** Asks the members that lack a job again, and repeats each loan for a stand-in that has started since. */
	#refresh(now: Instant): void {
		this.#refreshAt = now + GRACE_MS;
		for (const [job, { lacking, backOffs }] of this.#obstacles) {
			for (const [name, isConfirmed] of lacking) {
				lacking.set(name, false);
				if (isConfirmed) this.#finds.add(name, job);
				// It may have registered the job behind a cut path.
				else this.#update(job, () => lacking.delete(name));
			}
			for (const [name, { until, standIn }] of backOffs) {
				if (now >= until) this.#update(job, () => backOffs.delete(name));
				else if (name === this.#context.name && standIn && job.term) this.#unannounced.add(job);
			}
		}
	}

	#announce(now: Instant): void {
		const context = this.#context;
		const jobs = [...this.#unannounced].filter(({ isBackingOff }) => isBackingOff);
		this.#unannounced.clear();
		if (jobs.length === 0) return;
		const backOffs = jobs.map((job): [number, string?] => {
			const waitMs = Math.ceil(job.retryAt - now);
			return job.owner === context.name && job.borrower ? [waitMs, job.borrower] : [waitMs];
		});
		void context.send(othersOf(context), 'lend', jobs, { backOffs });
	}
}
