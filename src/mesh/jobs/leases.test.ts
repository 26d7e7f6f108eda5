// Which votes give a job its lease, and when that ends.

import { describe, expect, it } from 'vitest';
import { testGroup } from '../../../test/support/job-group.ts';
import { Leases } from './leases.ts';
import { LEASE_MS } from './protocol.ts';
import type { Task } from './task.ts';

const NO_LEASE = Number.NEGATIVE_INFINITY;

/** Node `a` requests votes for a quorum of 2 at the time 0. Returns the end of its lease after these votes. */
function leaseAfter(others: readonly string[], voters: readonly string[], receivedAt = 0): number {
	const { context, job, response } = testGroup(others, 2);
	const leases = new Leases(context);
	leases.update(job);
	leases.step(0);
	for (const voter of voters) leases.granted(receivedAt, voter, response('granted'));
	return job.leaseUntil;
}

it('counts a lease from the request, so that it ends before votes that arrived late', () => {
	expect(leaseAfter(['b', 'c'], ['a', 'b'], 2_500)).toBe(LEASE_MS);
});

it('counts one vote for each member that was asked', () => {
	expect(leaseAfter(['b', 'c'], ['b', 'b'])).toBe(NO_LEASE);
	expect(leaseAfter(['b', 'c'], ['b', 'non-member'])).toBe(NO_LEASE);
});

it('needs a majority of a group that has outgrown the quorum', () => {
	expect(leaseAfter(['b', 'c', 'd', 'e'], ['a', 'b'])).toBe(NO_LEASE);
	expect(leaseAfter(['b', 'c', 'd', 'e'], ['a', 'b', 'c'])).toBe(LEASE_MS);
});

describe('a job that returns its votes', () => {
	/** Node `a` has requested votes, and `b` and `c` have not responded yet. */
	function candidate(): { job: Task; vote(): void; returnVotes(): void } {
		const { context, job, response } = testGroup(['b', 'c'], 2);
		const leases = new Leases(context);
		leases.update(job);
		leases.step(0);
		return {
			job,
			vote() {
				for (const voter of ['b', 'c']) leases.granted(0, voter, response('granted'));
			},
			returnVotes() {
				job.release();
				leases.update(job);
			},
		};
	}

	it('loses its lease', () => {
		const { job, vote, returnVotes } = candidate();
		vote();
		expect(job.leaseUntil).toBe(LEASE_MS);
		returnVotes();
		expect(job.leaseUntil).toBe(NO_LEASE);
	});

	it('gets no lease from votes that were still in flight', () => {
		const { job, vote, returnVotes } = candidate();
		returnVotes();
		vote();
		expect(job.leaseUntil).toBe(NO_LEASE);
	});
});
