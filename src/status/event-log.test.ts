// Tests the event log: paging, size limit and reporting of gaps.

import { describe, expect, it } from 'vitest';
import { testMember, testSource } from '../../test/support/status-source.ts';
import type { MeshEvent } from '../swim/index.ts';
import { EVENT_LOG_LIMIT, EventLog } from './event-log.ts';
import { eventPage } from './json/event-object.ts';
import { latestEvents } from './live/fold.ts';

function suspected(seq: number): MeshEvent {
	const member = testMember('b', { state: 'suspect' });
	return {
		type: 'state',
		seq,
		at: 100_000,
		member,
		from: 'alive',
		to: 'suspect',
		why: { code: 'heard', by: 'c' },
		deadAt: 105_000,
	};
}

describe('EventLog', () => {
	it('returns events after a sequence number, oldest first, with the next cursor', () => {
		const log = new EventLog();
		const source = testSource();
		log.note(suspected(1));
		log.note({ type: 'rejected', seq: 2, at: 100_001, code: 'bad-crc', detail: '', from: undefined });
		log.note({ type: 'stall', seq: 3, at: 100_002, lateMs: 1_900 });
		expect(eventPage({ ...source, events: log }, 0)).toEqual({
			events: [
				{
					seq: 1,
					at: '2026-11-22T14:02:32.000Z',
					type: 'state',
					member: 'b',
					from: 'alive',
					to: 'suspect',
					reason: 'learned by gossip, suspected by c',
					deadAt: '2026-11-22T14:02:37.000Z',
				},
				{ seq: 3, at: '2026-11-22T14:02:32.002Z', type: 'stall', reason: 'this process stalled for 1.9s' },
			],
			last: 3,
			missed: false,
		});
		expect(log.after(1).events.map(({ seq }) => seq)).toEqual([3]);
		expect(log.after(3)).toEqual({ events: [], last: 3, missed: false });
	});

	it('is bounded and reports when requested events were dropped', () => {
		const log = new EventLog();
		const all = EVENT_LOG_LIMIT + 10;
		for (let seq = 1; seq <= all; seq++) log.note({ type: 'stall', seq, at: seq, lateMs: seq });
		const page = log.after(0);
		expect(page.events).toHaveLength(EVENT_LOG_LIMIT);
		expect(page.events.map(({ seq }) => seq)).toEqual(Array.from({ length: EVENT_LOG_LIMIT }, (_, i) => i + 11));
		expect(page.missed).toBe(true);
		expect(log.after(9).missed).toBe(true);
		expect(log.after(10).missed).toBe(false);
	});

	it('treats a sequence number from before a restart as 0', () => {
		const log = new EventLog();
		log.note({ type: 'leaving', seq: 1, at: 1 });
		const page = eventPage({ ...testSource(), events: log }, 500);
		expect(page.missed).toBe(true);
		expect(page.events).toMatchObject([{ seq: 1, type: 'leaving', member: 'a' }]);
	});
});

describe('the marks of a roll call', () => {
	const why = { code: 'probe-failed', sentAt: 0, helpers: [], nacks: 0, stream: false, silent: true } as const;

	function logOf(count: number, isMark: (seq: number) => boolean): EventLog {
		const log = new EventLog();
		for (let seq = 1; seq <= count; seq++) log.note({ ...suspected(seq), ...(isMark(seq) && { why }) });
		return log;
	}

	it('reach a reader in order and without a gap, for 1,000 members and back', () => {
		const { events, missed } = logOf(3_000, (seq) => seq % 3 > 0).after(0);
		expect([events.map(({ seq }) => seq), missed]).toEqual([Array.from({ length: 3_000 }, (_, i) => i + 1), false]);
	});

	it('displace only each other, in the log and in a live snapshot', () => {
		const page = eventPage({ ...testSource([testMember('a')]), events: logOf(5_000, (seq) => seq > 1) }, 0);
		expect([page.events[0]!.seq, page.events[1]!.seq, page.missed]).toEqual([1, 3_001, true]);
		expect(latestEvents(page.events).slice(0, 2)).toMatchObject([{ seq: 1 }, { seq: 4_501, silent: true }]);
	});

	it('do not outlast the events that followed them', () => {
		expect(logOf(EVENT_LOG_LIMIT + 2, (seq) => seq === 1).after(0).events[0]!.seq).toBe(3);
	});
});
