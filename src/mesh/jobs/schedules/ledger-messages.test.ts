// What a ledger learns from the messages of other members, and what it responds.

import { describe, expect, it, vi } from 'vitest';
import { testScope } from '../../../../test/support/scope.ts';
import type { Process } from '../../channels/remote.ts';
import type { Note, Plan, Run } from '../notes.ts';
import { IDS_MAX, type JobMessage, type Row } from '../protocol.ts';
import { Ledger, possibleRunners, rowOf, SELF } from './ledger.ts';

const HOUR_MS = 3_600_000;
const AT = { now: 0, wall: 10 * HOUR_MS };
const KNOWN: Row = { since: 5, last: 20 };
const PLAN: Plan = { after: 20, dueAt: 30, registeredAt: 2 };

function completed(dueAt: number, runner = 'b'): Run {
	return { dueAt, runner, outcome: 'completed' };
}

/** The ledger of `a`, which has registered the schedule `id`, and knows the row `KNOWN` and this note. */
function testLedger(known: Note = {}) {
	const clock = { now: () => AT.now, wallMs: () => AT.wall };
	const [warn, onChange] = [vi.fn(), vi.fn()];
	const ledger = new Ledger(testScope({ clock, warn }), 'a');
	const entry = ledger.register(AT, 'id', onChange);
	ledger.merge(AT, 'id', KNOWN, known);
	onChange.mockClear();
	function receive(type: JobMessage['type'], row: Row, note?: Note, name = 'b') {
		const from: Process = { name, processId: 1 };
		return ledger.receive(from, { type, group: {}, round: 1, ids: ['id'], rows: [row], notes: note && [note] });
	}
	const verdict = (name: string, dueAt: number) =>
		receive('reserve', { ...KNOWN, dueAt }, {}, name)?.rows?.[0]?.verdict;
	return { ledger, entry, warn, onChange, receive, verdict };
}

describe('a claim', () => {
	it.each([
		['taken', 'the latest due time that was started', KNOWN.last],
		['stored', 'a time 5 s ahead of the clock', AT.wall + 5_000],
		['early', 'a time that is further ahead', AT.wall + 5_001],
	])('gets the verdict %s for %s', (expected, _, dueAt) => {
		expect(testLedger().verdict('b', dueAt)).toBe(expected);
	});

	it('blocks other members until its due time is known to have started', () => {
		const { receive, verdict } = testLedger();
		verdict('b', 30);
		expect(verdict('c', 40)).toBe('claimed');
		receive('synced', { ...KNOWN, last: 30 }, {}, 'c');
		expect(verdict('c', 40)).toBe('stored');
	});

	it('makes its claimant a possible runner, unless that is this node', () => {
		const { ledger, entry, verdict } = testLedger();
		ledger.reserve(AT, entry, SELF, 30);
		expect(possibleRunners(entry)).toEqual([]);
		ledger.settle(entry, SELF);
		verdict('b', 30);
		expect(possibleRunners(entry)).toEqual(['b']);
	});
});

describe('the end of a claim', () => {
	it.each([
		['has succeeded marks no due time as expired', { last: 30, dueAt: 30 }, 0],
		['has failed marks no due time as expired', { last: 20, dueAt: 0 }, 0],
		['has skipped an expired claim marks that due time as expired', { last: 30, dueAt: 0 }, 30],
	])('that %s', (_, row, expired) => {
		const { entry, receive } = testLedger();
		receive('settle', { ...KNOWN, ...row }, {});
		expect(entry.expired).toBe(expired);
		expect(entry.history.runs[0]).toEqual({ dueAt: row.last, outcome: 'unknown' });
	});

	it('is not taken for the run of a later due time', () => {
		const { entry, receive } = testLedger();
		receive('settle', { ...KNOWN, last: 10, dueAt: 10 });
		expect(possibleRunners(entry)).toEqual([]);
	});

	it('is no run if it was withdrawn, also for a schedule that this node does not know', () => {
		const { ledger } = testLedger();
		const rows = [{ since: 5, last: 0, dueAt: 0 }];
		ledger.receive({ name: 'b', processId: 1 }, { type: 'settle', group: {}, round: 1, ids: ['other'], rows });
		expect(ledger.mayRunOn('other', 'b')).toBe(false);
	});
});

describe('a sync', () => {
	const runs = [completed(20), completed(10)];
	const note: Note = { runs, plan: PLAN };

	it.each<[string, Row, Note]>([
		['a later start of the schedule', { ...KNOWN, since: 6 }, note],
		['an earlier due time', { ...KNOWN, last: 10 }, note],
		['no plan', KNOWN, { runs }],
		['an obsolete plan', KNOWN, { runs, plan: { ...PLAN, after: 10 } }],
		['the plan of an earlier registration', KNOWN, { runs, plan: { ...PLAN, dueAt: 40, registeredAt: 1 } }],
		['no runs', KNOWN, { plan: PLAN }],
	])('with %s gets all that this node knows', (_, row, sent) => {
		const response = testLedger(note).receive('sync', row, sent);
		expect(response).toEqual({ type: 'synced', ids: ['id'], rows: [KNOWN], notes: [note] });
	});

	it('gets no response if it lacks nothing', () => {
		const { receive } = testLedger(note);
		expect(receive('sync', KNOWN, note)).toBeUndefined();
	});

	it.each<[string, number, Row, Note]>([
		['an earlier start', 1, { ...KNOWN, since: 4 }, {}],
		['a later due time', 1, { ...KNOWN, last: 30 }, {}],
		['a new plan', 1, KNOWN, { plan: { ...PLAN, dueAt: 40, registeredAt: 3 } }],
		['the known plan', 0, KNOWN, note],
		['an obsolete plan', 0, KNOWN, { plan: { ...PLAN, after: 10 } }],
	])('with %s wakes the schedule %i times', (_, times, row, sent) => {
		const { receive, onChange } = testLedger(note);
		receive('sync', row, sent);
		expect(onChange).toHaveBeenCalledTimes(times);
	});
});

describe('a note', () => {
	const active: Run = { dueAt: 19, runner: 'c', outcome: 'unknown', isActive: true };

	it.each<[JobMessage['type'], string, Run[], number]>([
		['sync', 'all runs', [completed(20), completed(19), completed(18)], 3],
		['reserve', 'the latest run', [completed(20), completed(19, 'a')], 1],
		['reserve', 'the runs since one that has not ended', [completed(20), active, completed(18)], 2],
		['synced', 'the runs since the latest of this node', [completed(20), completed(19, 'a'), completed(18)], 2],
	])('in %s has %s', (type, _, runs, count) => {
		const { ledger, entry } = testLedger({ runs });
		expect(ledger.note(entry, type).runs).toEqual(runs.slice(0, count));
	});

	it('in a sync has only the latest run if the node knows more than 1,000 schedules', () => {
		const { ledger, entry } = testLedger({ runs: [completed(20), completed(19)] });
		for (let i = 1; i < 1_000; i++) ledger.merge(AT, `${i}`, KNOWN);
		expect(ledger.note(entry, 'sync').runs).toHaveLength(2);
		ledger.merge(AT, 'one more', KNOWN);
		expect(ledger.note(entry, 'sync').runs).toHaveLength(1);
	});
});

describe('a wrong clock', () => {
	it('of another member adds no run, result or loss, and causes one warning', () => {
		const { entry, receive, warn } = testLedger({ runs: [completed(20)] });
		const dueAt = AT.wall + HOUR_MS + 1;
		const note = { runs: [completed(dueAt)], result: { dueAt }, lost: dueAt };
		for (const type of ['sync', 'synced'] as const) receive(type, { ...KNOWN, last: dueAt }, note);
		expect(entry).toMatchObject({ ...KNOWN, history: { runs: [completed(20)], result: undefined, lost: 0 } });
		expect(warn.mock.calls).toEqual([
			[expect.stringContaining('has run for 1970-01-01T11:00:00.001Z'), { code: 'MESH_SCHEDULE_CLOCK' }],
		]);
	});

	it('that is set back by more than an hour starts the schedule anew', () => {
		const { ledger, entry } = testLedger();
		ledger.merge(AT, 'id', { ...KNOWN, last: AT.wall });
		ledger.merge({ now: 0, wall: HOUR_MS }, 'id', { since: 0, last: 0 });
		expect(rowOf(entry)).toEqual({ since: HOUR_MS, last: 0 });
		expect(entry.history.runs).toEqual([]);
	});

	it('that is set back to before the registration moves the start of the schedule', () => {
		const { ledger } = testLedger();
		const entry = ledger.register(AT, 'new', () => undefined);
		ledger.correct({ now: 0, wall: HOUR_MS }, entry);
		expect(entry.since).toBe(HOUR_MS);
	});
});

it('forgets the oldest of too many schedules that this node has not registered, and none that it has', () => {
	const { ledger } = testLedger();
	const lastOf = (id: string): number => ledger.merge(AT, id, { since: 0, last: 0 }).last;
	ledger.register(AT, 'removed', () => undefined);
	ledger.unregister('removed');
	for (const id of ['removed', 'oldest', 'next']) ledger.merge(AT, id, KNOWN);
	for (let i = 1; i < IDS_MAX; i++) lastOf(`${i}`);
	expect(['id', 'next', 'oldest', 'removed'].map(lastOf)).toEqual([KNOWN.last, KNOWN.last, 0, 0]);
});
