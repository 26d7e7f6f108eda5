// Tests the encoding of probe results and their statistics.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MARKS, markRttMs, probeFigures, probeMark } from './probe-mark.ts';

describe('probeMark', () => {
	it('encodes round-trip times from 0.05 ms to 3 s with at most 8 % error', async () => {
		await fc.assert(
			fc.property(fc.double({ min: 0.05, max: 3_000, noNaN: true }), (rttMs) => {
				const kept = markRttMs(probeMark('direct', rttMs)) as number;
				expect(Math.abs(kept / rttMs - 1)).toBeLessThan(0.08);
			}),
		);
	});

	it('encodes a round-trip time as one character that needs no JSON escape and is not reserved', async () => {
		await fc.assert(
			fc.property(fc.double({ min: 0, max: 1e9, noNaN: true }), (rttMs) => {
				const mark = probeMark('late', rttMs);
				expect(JSON.stringify(mark)).toHaveLength(3);
				expect(Object.values(MARKS)).not.toContain(mark);
			}),
		);
	});

	it('distinguishes indirect, TCP and missing acks', () => {
		expect((['none', 'helper', 'stream'] as const).map((answer) => probeMark(answer, 40))).toEqual(['!', '#', '$']);
		expect(Object.values(MARKS).map(markRttMs)).toEqual([null, null, null]);
	});
});

describe('probeFigures', () => {
	it('computes round-trip time quantiles and counts completed and unanswered probes', () => {
		const marks = [1, 1, 2, 3, 100].map((rttMs) => probeMark('direct', rttMs)).join('') + MARKS.none + MARKS.helper;
		const { p50Ms, p99Ms, ...counts } = probeFigures(marks);
		expect(counts).toEqual({ ended: 7, unanswered: 1 });
		expect(p50Ms).toBeCloseTo(2, 0);
		expect(Math.abs((p99Ms as number) / 100 - 1)).toBeLessThan(0.08);
		expect(probeFigures('')).toEqual({ ended: 0, unanswered: 0, p50Ms: null, p99Ms: null });
	});
});
