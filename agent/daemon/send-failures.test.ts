// When the log reports packets that cannot be sent.

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Faults } from '../../src/net/index.ts';
import { followSendFailures } from './send-failures.ts';

beforeEach(() => {
	vi.useFakeTimers({ now: 0 });
});
afterEach(() => {
	vi.useRealTimers();
});

/** The lines of 200 seconds, each of which begins with its second. */
function logged(code: string, failsIn: (second: number) => boolean, bindHost = '0.0.0.0'): string[] {
	const faults: Faults = {};
	const lines: string[] = [];
	const stop = followSendFailures({ faults }, bindHost, {
		write: ({ level, reason }) => void lines.push(`${Date.now() / 1_000} ${level} ${reason}`),
	});
	for (let second = 1; second <= 200; second++) {
		if (failsIn(second)) faults[code] = (faults[code] ?? 0) + 500;
		vi.advanceTimersByTime(1_000);
	}
	stop();
	expect(vi.getTimerCount()).toBe(0);
	return lines;
}

it.each([
	['SEND_QUEUE_FULL', 'the send queue is full'],
	['EINVAL', 'sends fail with EINVAL'],
	['ENOBUFS', 'sends fail with ENOBUFS'],
])('logs %s once a minute while it lasts, with the page on large clusters', (code, text) => {
	expect(logged(code, (second) => second < 150)).toEqual(
		[3, 63, 123].map((at) =>
			expect.stringMatching(new RegExp(`^${at} warn .*${text}.*docs/tuning.md#large-clusters$`)),
		),
	);
});

it('logs failures that recur every few seconds', () => {
	expect(logged('SEND_QUEUE_FULL', (second) => second % 10 === 0)[0]).toMatch(/^30 /);
});

it('does not log a short burst in each minute', () => {
	expect(logged('SEND_QUEUE_FULL', (second) => second % 60 < 2)).toEqual([]);
});

it.each(['127.0.0.1', '::1'])('does not log EINVAL of a socket on %s, but a full queue', (host) => {
	expect(logged('EINVAL', () => true, host)).toEqual([]);
	expect(logged('SEND_QUEUE_FULL', () => true, host)).toHaveLength(4);
});

it('does not log other errors', () => {
	expect(logged('ECONNREFUSED', () => true)).toEqual([]);
});

it('accepts a custom transport without counts', () => {
	const stop = followSendFailures({}, '0.0.0.0', { write: () => undefined });
	expect(() => vi.advanceTimersByTime(1_000)).not.toThrow();
	stop();
});
