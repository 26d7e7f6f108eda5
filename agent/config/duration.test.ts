// Parsing of durations, and formatting in Go's style.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatDuration, parseDuration } from './duration.ts';

describe('parseDuration', () => {
	it.each([
		['200ms', 200],
		['5s', 5_000],
		['1m30s', 90_000],
		['1.5h', 5_400_000],
		['.5s', 500],
		['1.s', 1_000],
		['0s', 0],
		['250us', 0.25],
		['250µs', 0.25],
		['100ns', 0.0001],
		['0.1s0.2s', 300],
		['6d4h', 532_800_000],
		['5 s', 5_000],
		['5sec', 5_000],
		['5S', 5_000],
		['100 MS', 100],
		['1min', 60_000],
		['1m 30s', 90_000],
		['1 hour 30 minutes', 5_400_000],
		['2 days', 172_800_000],
	])('parses %s', (text, ms) => {
		expect(parseDuration(text)).toBe(ms);
	});

	it.each(['', '100', '0', '-5s', '5', 's', '1e3ms', '1..5s', 'auto', '5M', '1,5s', '5 s 3', '5 seks'])(
		'rejects %j',
		(text) => {
			expect(parseDuration(text)).toBeUndefined();
		},
	);
});

describe('formatDuration', () => {
	it.each([
		[200, '200ms'],
		[0, '0s'],
		[0.25, '250us'],
		[1_500, '1.5s'],
		[5_000, '5s'],
		[90_000, '1m30s'],
		[5_400_000, '1h30m'],
		[86_400_000, '1d'],
	])('formats %d ms', (ms, text) => {
		expect(formatDuration(ms)).toBe(text);
	});

	it('round-trips through parseDuration', async () => {
		await fc.assert(
			fc.property(fc.integer({ min: 0, max: 1_000_000_000 }), (ms) => {
				expect(parseDuration(formatDuration(ms))).toBe(ms);
			}),
		);
	});
});
