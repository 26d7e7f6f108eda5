// The jobs of one group on this node: follows the ring, and starts each job when nothing makes it wait.

import type { Placement } from '../../ring/index.ts';
import type { JobStatus } from '../../status/index.ts';
import type { Instant, Member, MeshEvent } from '../../swim/index.ts';
import { detached } from '../async-context.ts';
import type { Scope } from '../scope.ts';
import type { GroupContext, Wait } from './context.ts';
import { Coverage } from './coverage.ts';
import { HandOver } from './hand-over.ts';
import type { Job, Term } from './job.ts';
import { Leases } from './leases.ts';
import { type JobMessage, supportsJobs, type Tags } from './protocol.ts';

const NEVER = Number.POSITIVE_INFINITY;

/** What the groups of a node share. */
export interface JobHost {
	readonly scope: Scope;
	readonly self: Member;
	/** Whether this node has joined, has its name, and is not leaving. */
	readonly mayRun: boolean;
	round: number;
	send(to: readonly string[], message: JobMessage): Promise<void>;
	/** The group has no jobs and no votes left. */
	drop(group: JobGroup): void;
}

export class JobGroup implements GroupContext {
	readonly scope: Scope;
	readonly name: string;
	readonly tags: Tags;
	readonly label: string;
	readonly jobs: Set<Job> = new Set();
	readonly handOver: HandOver = new HandOver(this);
	readonly leases: Leases = new Leases(this);
	readonly coverage: Coverage = new Coverage(this, this.leases);
	readonly #host: JobHost;
	readonly #placement: Placement;
	#members: readonly Member[] | undefined;
	#peers: ReadonlySet<string> | undefined;
	#stepAt: Instant = NEVER;
	#cancelStep: (() => void) | undefined;
	#nextStep: Promise<void> | undefined;

	constructor(host: JobHost, placement: Placement) {
		const { tags } = placement;
		this.#host = host;
		this.#placement = placement;
		this.scope = host.scope;
		this.name = host.self.name;
		this.tags = tags;
		const selector = Object.entries(tags).map(([tag, value]) => `${tag}=${value}`);
		this.label = selector.length > 0 ? `the group ${selector.join(',')}` : 'the cluster';
	}

	get members(): readonly Member[] {
		this.#members ??= this.#placement.members;
		return this.#members;
	}

	get peers(): ReadonlySet<string> {
		this.#peers ??= new Set(
			supportsJobs(this.#host.self) ? this.members.filter(supportsJobs).map(({ name }) => name) : [],
		);
		return this.#peers;
	}

	get round(): number {
		return this.#host.round;
	}

	get status(): JobStatus[] {
		const stopping = this.#stoppingIds();
		return [...this.jobs]
			.filter((job) => job.isActive || !job.isRemoved)
			.map((job) => {
				const state = runState(job);
				const wait = state ? undefined : this.#explain(job, stopping);
				return {
					key: job.label,
					group: { ...this.tags },
					quorum: job.quorum ?? null,
					owner: job.owner ?? null,
					state: state ?? (wait ? 'waiting' : 'standby'),
					reason: wait?.reason ?? null,
					detail: wait?.detail ?? job.term?.error ?? null,
				};
			});
	}

	get #now(): Instant {
		return this.scope.runtime.clock.now();
	}

	add(job: Job): void {
		this.jobs.add(job);
		this.wakeAt(this.#now);
	}

	remove(job: Job): void {
		if (job.isRemoved) return;
		job.isRemoved = true;
		this.#release(job);
		this.wakeAt(this.#now);
	}

	note(event: MeshEvent): void {
		if (event.type === 'restart') this.coverage.restarted(event.member.name);
		if (event.type !== 'state' && event.type !== 'update') return;
		this.#members = undefined;
		this.#peers = undefined;
	}

	send(to: Iterable<string>, type: JobMessage['type'], jobs: Iterable<Job>): Promise<void> {
		const peers = [...to].filter((name) => this.peers.has(name));
		const ids = Array.from(jobs, ({ id }) => id);
		return this.#host.send(peers, { type, group: this.tags, round: ++this.#host.round, ids });
	}

	wakeAt(at: Instant): void {
		if (at >= this.#stepAt) return;
		this.#cancelStep?.();
		this.#stepAt = at;
		this.#cancelStep = this.scope.after(Math.max(0, at - this.#now), () => {
			this.#stepAt = NEVER;
			this.step();
		});
	}

	/** Abort listeners run inside it, and can call it again. */
	step(): void {
		this.#followRing();
		const now = this.#now;
		this.leases.step(now);
		this.handOver.step(now);
		if (this.#host.mayRun) this.coverage.step(now);
		const stopping = this.#stoppingIds();
		for (const job of this.jobs) {
			const { term } = job;
			if (!term || job.isStarted) continue;
			if (now < term.retryAt) this.wakeAt(term.retryAt);
			if (this.#wait(now, job, term, stopping)) continue;
			void this.scope.track(detached(() => job.start(term).then(() => this.#stepSoon())));
		}
		if (this.jobs.size === 0) this.#host.drop(this);
	}

	/** One step for all runs that end together. `leave` waits for it, because it returns their votes. */
	#stepSoon(): Promise<void> {
		this.#nextStep ??= this.scope.sleep(0).then(() => {
			this.#nextStep = undefined;
			this.step();
		});
		return this.#nextStep;
	}

	#followRing(): void {
		const now = this.#now;
		for (const job of this.jobs) {
			job.owner = this.#placement.ring.owner(job.key);
			if (job.owner === this.name && !job.isRemoved && this.#host.mayRun) job.hold(now);
			else this.#release(job);
			if (job.isRemoved && !job.isActive) this.jobs.delete(job);
		}
	}

	#release(job: Job): void {
		if (job.term?.hasStarted && !job.quorum) this.handOver.depart(this.#now, job);
		job.release();
	}

	#stoppingIds(): ReadonlySet<string> {
		return new Set([...this.jobs].filter(({ isStopping }) => isStopping).map(({ id }) => id));
	}

	#wait(now: Instant, job: Job, term: Term, stopping: ReadonlySet<string>): Wait | undefined {
		if (stopping.has(job.id)) return { reason: 'hand-over', detail: 'the previous run on this node has not ended' };
		if (now < term.retryAt) return { reason: 'retry', detail: `the last run failed: ${term.error}` };
		return job.quorum ? this.leases.wait(now, job) : this.handOver.wait(now, term);
	}

	#explain(job: Job, stopping: ReadonlySet<string>): Wait | undefined {
		if (!this.#host.mayRun) return { reason: 'not-ready', detail: 'this node is not ready' };
		if (job.owner !== this.name) return this.coverage.wait(job);
		const wait = job.term && this.#wait(this.#now, job, job.term, stopping);
		return wait ?? { reason: job.quorum ? 'votes' : 'hand-over', detail: 'it is starting' };
	}
}

function runState({ isActive, isStarted, term }: Job): JobStatus['state'] | undefined {
	if (isActive) return isStarted ? 'running' : 'stopping';
	if (isStarted) return term?.error === undefined ? 'finished' : 'failed';
	return undefined;
}
