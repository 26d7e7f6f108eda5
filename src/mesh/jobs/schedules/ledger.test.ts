// The claim that a member stores for a due time, and the plans and runs that it merges.

import { expect, it } from 'vitest';
import { testScope } from '../../../../test/support/scope.ts';
import type { Process } from '../../channels/remote.ts';
import type { Result, Run } from '../notes.ts';
import type { Verdict } from '../protocol.ts';
import { Ledger, planOf } from './ledger.ts';

const AT = { now: 0, wall: 60_000 };
const CLAIMANT: Process = { name: 'b', processId: 1 };

it.each([
	['another member', { name: 'c', processId: 1 }],
	['the next process of that member', { name: 'b', processId: 2 }],
])('keeps a claim until its claimant settles it, even if %s gives up its own', (_, rival) => {
	const ledger = new Ledger(testScope(), 'a');
	const entry = ledger.register(AT, 'id', () => undefined);
	const verdictFor = (by: Process): Verdict | undefined => ledger.reserve(AT, entry, by, AT.wall).verdict;
	expect(verdictFor(CLAIMANT)).toBe('stored');
	ledger.settle(entry, rival);
	expect(verdictFor(rival)).toBe('claimed');
	ledger.settle(entry, CLAIMANT);
	expect(verdictFor(rival)).toBe('stored');
});

it('keeps the plan of the latest registration, and only for the due time that it follows', () => {
	const ledger = new Ledger(testScope(), 'a');
	const plan = (after: number, dueAt: number, registeredAt: number): number | undefined =>
		planOf(ledger.merge(AT, 'id', { since: 1, last: after }, { plan: { after, dueAt, registeredAt } }))?.dueAt;
	expect([plan(10, 30, 2), plan(10, 20, 3), plan(10, 30, 2), plan(5, 40, 4)]).toEqual([30, 20, 20, 20]);
	expect(planOf(ledger.merge(AT, 'id', { since: 1, last: 20 }))).toBeUndefined();
});

it('arrives at the same run in any order, and ends one of its own that an earlier process has started', () => {
	const started: Run = { dueAt: 10, runner: 'b', outcome: 'unknown', isActive: true };
	const aborted: Run = { ...started, outcome: 'aborted' };
	const returned: Run = { ...aborted, isActive: false, durationMs: 7 };
	const merged = (name: string, ...runs: Run[]): readonly Run[] =>
		new Ledger(testScope(), name).merge(AT, 'id', { since: 1, last: 10 }, { runs }).history.runs;
	expect(merged('a', started, aborted, returned)).toEqual([returned]);
	expect(merged('a', returned, aborted, started)).toEqual([returned]);
	expect(merged('a', aborted, started)).toEqual([aborted]);
	expect(merged('b', started)).toEqual([{ dueAt: 10, runner: 'b', outcome: 'unknown' }]);
});

it('reports its run also to a claimant whose clock is ahead', () => {
	const ledger = new Ledger(testScope(), 'a');
	const entry = Object.assign(
		ledger.register(AT, 'id', () => undefined),
		{ runningDueAt: AT.wall },
	);
	expect(ledger.reserve(AT, entry, CLAIMANT, AT.wall + 60_000).verdict).toBe('running');
});

it('counts the failure if both sides of a partition have run a due time, in any order', () => {
	const completed: Result = { dueAt: 10 };
	const failed: Result = { dueAt: 10, failure: { since: 10, member: 'b', error: 'disk full' } };
	for (const results of [
		[completed, failed],
		[failed, completed],
	]) {
		const ledger = new Ledger(testScope(), 'a');
		const entries = results.map((result) => ledger.merge(AT, 'id', { since: 1, last: 10 }, { result }));
		expect(entries[1]!.history.result).toEqual(failed);
	}
});
