// The tables and figures of the Service view, and the history of topics behind them.

import { describe, expect, it } from 'vitest';
import { clock } from '../../src/base/index.ts';
import type { LiveJob, LiveService, LiveTopicActivity } from '../../src/status/index.ts';
import { liveSnapshot } from './samples.ts';
import { serviceFigures, serviceTables } from './service.ts';
import type { Row, Viewer } from './service-table.ts';
import { extended, type Trail } from './trail.ts';

const NOW = Date.parse('2026-11-22T14:00:00Z');
const VIEWER: Viewer = { self: 'a', now: NOW, times: clock(true), trail: [] };
const COUNTS = { sent: 0, received: 0, requests: 0, requestMs: 0, handled: 0, errors: 0 };
const IDLE: LiveTopicActivity = { ...COUNTS, messagesPerS: 0, requestsPerS: 0, errorsPerS: 0, latencyMs: null };
const TRAFFIC = { member: 'b', sentPerS: 1, receivedPerS: 2, queuedMessages: 0, queuedBytes: 0, lost: 0, missed: 0 };
const JOB: LiveJob = {
	key: 'report',
	owner: 'b',
	state: 'standby',
	reason: null,
	detail: null,
	quorum: null,
	group: '',
	down: false,
	since: NOW - 5_000,
	nextDueAt: NOW + 60_000,
};

const all = <T>(...rows: T[]) => ({ total: rows.length, rows });
const withTopic = (activity: Partial<LiveTopicActivity>): LiveService => ({
	topics: { all: { ...IDLE, ...activity }, ...all({ ...IDLE, ...activity, topic: 'quote' }) },
});

function rowsOf(title: string, service: LiveService, trail: Trail = []): readonly Row[] | undefined {
	return serviceTables(service, { ...VIEWER, trail })
		.flat()
		.find((table) => table.title === title)?.rows;
}

/** One sample a second, until now. */
function trailOf(...services: LiveService[]): Trail {
	const snapshots = services.map((service, i) => ({
		...liveSnapshot([]),
		service,
		at: NOW - (services.length - 1 - i) * 1_000,
	}));
	return snapshots.reduce(extended, []);
}

describe('topics', () => {
	it('show mean rates, and a latency that weighs each request equally', () => {
		const last = withTopic({ requests: 10, requestMs: 190, requestsPerS: 9, latencyMs: 10, errors: 3, errorsPerS: 3 });
		const trail = trailOf(
			withTopic({}),
			withTopic({ requests: 1, requestMs: 100, requestsPerS: 1, latencyMs: 100 }),
			last,
		);
		const line = [0, 1, 9].map((perS, i) => [NOW - 2_000 + i * 1_000, perS]);
		const plot = { lines: [line], bars: [[NOW, 3]] };
		expect(rowsOf('Topics', last, trail)).toMatchObject([{ mark: 'warning', cells: [plot, '–', '3.3', '19 ms', '3'] }]);
		expect(serviceFigures(last, { ...VIEWER, trail }).slice(1, 3)).toMatchObject([
			{ value: '3.3', more: 'mean latency 19 ms' },
			{ value: '1', more: '3 in total', isOdd: true },
		]);
	});

	it('have no line for the time in which they were not among the busiest', () => {
		const without = (): LiveService => ({ topics: { all: IDLE, total: 0, rows: [] } });
		const trail = trailOf(withTopic({}), ...Array.from({ length: 9 }, without), withTopic({}));
		expect(rowsOf('Topics', withTopic({}), trail)?.[0]?.cells[0]).toMatchObject({ lines: { length: 2 } });
	});

	it('keep five minutes of history, also while the node repeats no sample', () => {
		const idle = withTopic({});
		const trail = trailOf(...Array.from({ length: 1_001 }, () => idle));
		expect([trail[0]?.at, trail.at(-1)?.at, trail.length]).toEqual([NOW - 300_000, NOW, 151]);
	});

	it('come first if they are stalled or slow, even if they are not busy', () => {
		const stalledTopics = all({ topic: 'mail', since: NOW - 9_000, running: 2_000, dropped: 7 });
		const service = { ...withTopic({}), stalledTopics, slowTopics: all({ topic: 'index', running: 1_024 }) };
		expect(rowsOf('Topics', service)).toMatchObject([
			{ name: 'mail', mark: 'failed', note: 'Stalled for 9 s: 2,000 unfinished calls, 7 dropped.' },
			{ name: 'index', mark: 'warning', note: 'Slow: its messages wait for 1,024 unfinished calls.' },
			{ name: 'quote', mark: 'alive' },
		]);
	});
});

describe('the names of the library', () => {
	it('give a topic a title', () => {
		const topics = { all: IDLE, ...all({ ...IDLE, topic: 'socket.io#9a921fd5' }, { ...IDLE, topic: 'evict' }) };
		expect(rowsOf('Topics', { topics })?.map(({ title }) => title)).toEqual(['Socket.IO', undefined]);
	});

	it('are neither listed nor counted among the registries', () => {
		const tablesOf = (...names: string[]) => {
			const registries = all(...names.map((name) => ({ name, entries: 1, ownEntries: 1, unsynced: '' })));
			return serviceTables({ registries }, VIEWER).flat();
		};
		expect(tablesOf('socket.io#rooms', 'online')).toMatchObject([{ about: '1 name', rows: [{ name: 'online' }] }]);
		expect(tablesOf('longbow-mesh/counters/api')).toEqual([]);
	});
});

describe('messages by member', () => {
	it('show the same average as the headline between two bursts', () => {
		const sampleOf = (perS: number): LiveService => ({
			...withTopic({ sent: 9, messagesPerS: perS }),
			messages: all({ ...TRAFFIC, sentPerS: perS, receivedPerS: 0 }),
		});
		const idle = sampleOf(0);
		const trail = trailOf(sampleOf(9), ...Array.from({ length: 9 }, () => idle));
		expect(serviceFigures(idle, { ...VIEWER, trail })[0]?.value).toBe('0.9');
		expect(rowsOf('Topics', idle, trail)?.[0]?.cells[1]).toBe('0.9');
		expect(rowsOf('Messages by member', idle, trail)?.[0]?.cells.slice(0, 2)).toEqual(['0.9', '0']);
	});

	it('warn for a minute after a loss, and keep the total', () => {
		const withLost = (lost: number): LiveService => ({ ...withTopic({}), messages: all({ ...TRAFFIC, lost }) });
		const rowAfter = (seconds: number): Row | undefined => {
			const trail = trailOf(withLost(1), ...Array.from({ length: seconds }, () => withLost(4)));
			return rowsOf('Messages by member', withLost(4), trail)?.[0];
		};
		expect(rowAfter(60)).toMatchObject({
			mark: 'warning',
			note: 'It has not acknowledged 3 messages in the last minute.',
		});
		expect(rowAfter(61)).toMatchObject({ mark: 'alive', note: undefined, cells: { 3: '4' } });
	});

	it('set the size of a queue apart from its length', () => {
		const messages = all({ ...TRAFFIC, queuedMessages: 1, queuedBytes: 140 });
		expect(rowsOf('Messages by member', { messages })?.[0]?.cells[2]).toBe('1 (140 B)');
	});

	it('never say 0 after a missed event, also if its sender is gone or unknown', () => {
		const events = ['b', 'crashed', null].map((from) => ({ from, count: 1, at: NOW - 3_000 }));
		const service = { messages: all(TRAFFIC), missed: { messages: 0, events } };
		const rows = rowsOf('Messages by member', service)?.map(({ name, mark, cells }) => [name, mark, cells.at(-1)]);
		expect(rows).toEqual(['b', 'crashed', 'any member'].map((name) => [name, 'warning', 'maybe']));
		expect(serviceFigures(service, VIEWER)[4]).toMatchObject({ value: 'Maybe', more: 'last 3 s ago', isOdd: true });
	});
});

it('a job with a stand-in names both members, and is failing rather than down', () => {
	const job: LiveJob = { ...JOB, owner: 'c', standIn: 'b', down: true, since: NOW - 3_000 };
	expect(rowsOf('Jobs and schedules', { jobs: all(job) })?.[0]?.cells.slice(0, 2)).toEqual([
		'failing for 3 s',
		'b, for c',
	]);
});

describe('schedules', () => {
	it('read the same on the owner and on another member', () => {
		const own: LiveJob = { ...JOB, state: 'waiting', reason: 'not-due', detail: 'it is due at 2026-11-22T14:01:00Z' };
		expect(rowsOf('Jobs and schedules', { jobs: all(own) })).toEqual(rowsOf('Jobs and schedules', { jobs: all(JOB) }));
	});

	it('list their runs together, the newest first', () => {
		const run = { dueAt: NOW - 60_000, runner: 'b', outcome: 'completed', durationMs: 12 } as const;
		const failing = { ...JOB, key: 'mail', down: true, runs: [{ ...run, dueAt: NOW, outcome: 'failed' as const }] };
		expect(rowsOf('Latest runs', { jobs: all<LiveJob>({ ...JOB, runs: [run] }, failing) })).toEqual([
			{ mark: 'failed', name: 'mail', cells: ['14:00:00', 'b', 'failed', '12 ms'] },
			{ mark: 'alive', name: 'report', cells: ['13:59:00', 'b', 'completed', '12 ms'] },
		]);
	});
});
