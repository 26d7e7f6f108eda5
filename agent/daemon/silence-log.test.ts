// Backoff of the warning that no peer responds.

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Readiness } from '../../src/mesh/index.ts';
import type { LogRecord } from './log-record.ts';
import { followSilence } from './silence-log.ts';

beforeEach(() => {
	vi.useFakeTimers();
});
afterEach(() => {
	vi.useRealTimers();
});

it('warns at increasing intervals until a peer responds', () => {
	let readiness: Readiness = { ready: false, reasons: ['No known peer has answered yet.'] };
	const log: LogRecord[] = [];
	const at: number[] = [];
	const start = Date.now();
	const write = (record: LogRecord): void => {
		log.push(record);
		at.push((Date.now() - start) / 1_000);
	};
	const mesh = {
		get readiness() {
			return readiness;
		},
	};
	const stop = followSilence(mesh, { write });
	vi.advanceTimersByTime(3_000);
	expect(log).toEqual([]);
	readiness = { ready: true, reasons: [], warning: 'no peer answers, for example 10.0.0.9:7946' };
	vi.advanceTimersByTime(140_000);
	expect(at).toEqual([4, 14, 44, 134]);
	expect(log[0]).toMatchObject({ level: 'warn', reason: expect.stringContaining('10.0.0.9:7946') });
	readiness = { ready: true, reasons: [] };
	vi.advanceTimersByTime(3_600_000);
	expect(log).toHaveLength(4);
	readiness = { ...readiness, warning: 'alone again' };
	vi.advanceTimersByTime(12_000);
	expect(log.slice(4).map(({ reason }) => reason)).toEqual(['alone again', 'alone again']);
	stop();
});
