// When a node requests votes, and what the responses and the requests of its rivals do to its jobs.

import { describe, expect, it } from 'vitest';
import { testGroup } from '../../../test/support/job-group.ts';
import { testScope } from '../../../test/support/scope.ts';
import type { GroupContext } from './context.ts';
import { Job } from './job.ts';
import { Leases } from './leases.ts';
import { type JobMessage, LEASE_MS, POLL_MS, VOTE_REQUEST } from './protocol.ts';

const RENEW_MS = 1_000;

/** Node `a` in a group with `b` and `c`. Its jobs have a quorum of 2, and it steps only when its leases ask for that. */
class Owner {
	readonly requests: { at: number; ids: string[]; running: number | undefined }[] = [];
	readonly peers = new Set(['a', 'b', 'c']);
	readonly leases: Leases;
	now = 0;
	#wakeAt = Number.POSITIVE_INFINITY;
	readonly #held = new Set<Job>();
	readonly #context: GroupContext;

	constructor() {
		const { requests } = this;
		this.#context = {
			...testGroup(['b', 'c']).context,
			scope: testScope({ clock: { now: () => this.now, wallMs: (at) => at }, timer: () => ({ set() {} }) }),
			held: this.#held,
			peers: this.peers,
			get round() {
				return requests.length;
			},
			send: async (_to, _type, tasks, fields) => {
				requests.push({ at: this.now, ids: [...tasks].map(({ id }) => id), running: fields?.running });
			},
			wakeAt: (at) => {
				this.#wakeAt = Math.min(this.#wakeAt, at);
			},
		};
		this.leases = new Leases(this.#context);
	}

	get requestTimes(): number[] {
		return this.requests.map(({ at }) => at);
	}

	/** The function of the job returns at once. The job counts as running until it is aborted. */
	hold(id: string): Job {
		const changed = (job: Job): void => {
			this.leases.update(job);
			this.#context.wakeAt(this.now);
		};
		const job = new Job({ context: this.#context, changed }, { id, key: id, run() {}, quorum: 2 });
		this.#held.add(job);
		job.hold(this.now);
		return job;
	}

	runUntil(end: number): void {
		while (this.#wakeAt <= end) {
			this.now = Math.max(this.now, this.#wakeAt);
			this.#wakeAt = Number.POSITIVE_INFINITY;
			this.leases.step(this.now);
		}
		this.now = end;
	}

	/** Receives the ids that each voter has granted. */
	receive(votes: Record<string, string[]>, round = this.requests.length): void {
		for (const [voter, ids] of Object.entries(votes))
			this.leases.granted(this.now, voter, { type: 'granted', group: {}, round, ids });
	}

	/** Receives the vote request of another member. */
	observe(name: string, running: string[], waiting: string[] = []): void {
		const ids = [...running, ...waiting];
		const request: JobMessage = { type: VOTE_REQUEST, group: {}, round: 1, ids, running: running.length };
		this.leases.observe(this.now, name, request);
	}
}

/** Has requested votes for the job `x` at the time 0. */
function requesting(): { owner: Owner; job: Job } {
	const owner = new Owner();
	const job = owner.hold('x');
	owner.runUntil(0);
	return { owner, job };
}

/** Has started the job `x`, with a lease from the time 0. */
async function running(): Promise<{ owner: Owner; job: Job }> {
	const { owner, job } = requesting();
	owner.receive({ a: ['x'], b: ['x'] });
	await job.start();
	return { owner, job };
}

describe('a vote', () => {
	it('counts only for the jobs that it names', () => {
		const owner = new Owner();
		const jobs = [owner.hold('x'), owner.hold('y')];
		owner.runUntil(0);
		owner.receive({ a: ['x', 'y'], b: ['y'], c: ['not requested'] });
		expect(jobs.map(({ leaseUntil }) => leaseUntil > 0)).toEqual([false, true]);
	});

	it('counts although later requests have been sent', () => {
		const { owner, job } = requesting();
		owner.runUntil(2_000);
		owner.receive({ a: ['x'], b: ['x'] }, 1);
		expect(job.leaseUntil).toBe(LEASE_MS);
	});

	it('is ignored if its request is older than a lease', () => {
		const { owner, job } = requesting();
		owner.runUntil(LEASE_MS);
		owner.receive({ a: ['x'], b: ['x'] }, 1);
		expect(job.leaseUntil).toBeLessThan(0);
	});
});

describe('a running job', () => {
	it('is aborted when its lease ends, also between two requests', async () => {
		const { owner, job } = await running();
		owner.runUntil(100);
		owner.hold('y');
		owner.runUntil(LEASE_MS - 1);
		expect(job.isStarted).toBe(true);
		owner.runUntil(LEASE_MS);
		expect(job.isStarted).toBe(false);
	});

	it('is aborted if a stall has delayed its new votes until the end of its lease', async () => {
		const { owner, job } = await running();
		owner.runUntil(RENEW_MS);
		owner.now = LEASE_MS;
		owner.receive({ a: ['x'], b: ['x'] });
		expect(job.isStarted).toBe(false);
		expect(job.leaseUntil).toBe(RENEW_MS + LEASE_MS);
	});

	it('gets no lease from such votes if the abort has returned them', async () => {
		const { owner, job } = await running();
		owner.runUntil(RENEW_MS);
		owner.peers.delete('b');
		owner.peers.delete('c');
		owner.now = LEASE_MS;
		owner.receive({ a: ['x'], b: ['x'] });
		expect(job.leaseUntil).toBeLessThan(0);
	});
});

describe('vote requests', () => {
	it('renew a lease every second', async () => {
		const { owner } = await running();
		owner.runUntil(2 * RENEW_MS);
		expect(owner.requestTimes).toEqual([0, RENEW_MS, 2 * RENEW_MS]);
	});

	it('begin at once for a new job, and are repeated early while it has no lease', async () => {
		const { owner } = await running();
		owner.runUntil(100);
		owner.hold('y');
		owner.runUntil(100 + POLL_MS);
		expect(owner.requestTimes).toEqual([0, 100, 100 + POLL_MS]);
		expect(owner.requests.at(-1)).toMatchObject({ ids: ['x', 'y'], running: 1 });
	});

	it('are sent less often for many jobs', () => {
		const { owner } = requesting();
		for (let i = 0; i < 100; i++) owner.hold(`${i}`);
		owner.runUntil(POLL_MS + RENEW_MS);
		expect(owner.requestTimes).toEqual([0, POLL_MS, POLL_MS + RENEW_MS]);
	});

	it('end with one that returns the votes', () => {
		const { owner, job } = requesting();
		expect(owner.leases.step(0)).toBe(true);
		job.release();
		owner.runUntil(2 * RENEW_MS);
		expect(owner.requests.map(({ ids }) => ids)).toEqual([['x'], []]);
		expect(owner.leases.step(owner.now)).toBe(false);
	});

	it('are not sent by a node that reaches too few voters, because it would block their votes', () => {
		const owner = new Owner();
		owner.peers.delete('b');
		owner.peers.delete('c');
		owner.hold('x');
		owner.runUntil(RENEW_MS);
		expect(owner.requests).toEqual([]);
	});
});

describe('a job without a lease', () => {
	it.each([
		[true, 'only one of all members has voted for it', { a: ['x'], b: [], c: [] }],
		[false, 'a member has yet to respond', { a: ['x'], b: [] }],
		[false, 'it has no vote', { a: [], b: [], c: [] }],
		[false, 'the last response completes its quorum', { a: ['x'], b: [], c: ['x'] }],
	])('has split the votes (%s) if %s', (isSplit, _, votes) => {
		const { owner, job } = requesting();
		owner.receive(votes);
		expect(owner.leases.isSplit(job)).toBe(isSplit);
	});

	it('reports the votes of the last two requests', () => {
		const { owner, job } = requesting();
		owner.receive({ a: ['x'] });
		owner.runUntil(POLL_MS);
		expect(owner.leases.wait(job)).toEqual({ reason: 'votes', detail: 'it has 1 of 2 votes' });
		owner.runUntil(2 * POLL_MS);
		expect(owner.leases.wait(job).detail).toBe('it has 0 of 2 votes');
	});
});

describe('a new owner whose job still runs on another member', () => {
	function waiting(): { owner: Owner; job: Job; isCompetingAt(at: number): boolean } {
		const { owner, job } = requesting();
		owner.observe('b', ['x']);
		const isCompetingAt = (at: number): boolean => {
			owner.runUntil(at);
			return owner.requests.at(-1)!.ids.includes('x');
		};
		return { owner, job, isCompetingAt };
	}

	it('returns its votes, and reports that member', () => {
		const { owner, job, isCompetingAt } = waiting();
		expect(isCompetingAt(0)).toBe(false);
		expect(owner.leases.wait(job)).toEqual({ reason: 'hand-over', detail: 'the previous run on b has not ended' });
	});

	it('competes as soon as that member, and no other, reports the end of the run', () => {
		const { owner, isCompetingAt } = waiting();
		owner.observe('c', []);
		expect(isCompetingAt(100)).toBe(false);
		owner.observe('b', [], ['x']);
		expect(isCompetingAt(100)).toBe(true);
	});

	it('competes when that member has sent no request for the time of a lease', () => {
		const { owner, isCompetingAt } = waiting();
		owner.runUntil(RENEW_MS);
		owner.observe('b', ['x']);
		expect(isCompetingAt(RENEW_MS + LEASE_MS - 1)).toBe(false);
		expect(isCompetingAt(RENEW_MS + LEASE_MS)).toBe(true);
	});

	it('forgets that member when the key moves away', () => {
		const { owner, job, isCompetingAt } = waiting();
		job.release();
		owner.observe('b', ['x']);
		job.hold(0);
		expect(isCompetingAt(0)).toBe(true);
	});
});
