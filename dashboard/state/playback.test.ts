import { describe, expect, it } from 'vitest';
import { type LivePlayback, positionText } from '../../src/status/index.ts';
import { markPath, parsePosition, playedTo, viewShares } from './playback.ts';

const PLAYBACK: LivePlayback = {
	positionMs: 5_000,
	durationMs: 60_000,
	playing: true,
	speed: 10,
	seeking: false,
	seenFrom: 'n0',
	everyone: true,
	differing: [
		{
			member: 'n3',
			views: [
				{ state: 'alive', count: 9 },
				{ state: 'suspect', count: 3 },
			],
		},
	],
};

describe('playback clock', () => {
	it('advances at the playback speed, and stops while paused or seeking', () => {
		expect(playedTo(1_000, PLAYBACK, 100)).toBe(2_000);
		expect(playedTo(1_000, { ...PLAYBACK, playing: false }, 100)).toBe(1_000);
		expect(playedTo(1_000, { ...PLAYBACK, seeking: true }, 100)).toBe(1_000);
	});

	it('extrapolates at most 400 ms past the last document', () => {
		expect(playedTo(1_000, PLAYBACK, 60_000)).toBe(5_000);
		expect(playedTo(1_000, PLAYBACK, -5)).toBe(1_000);
	});
});

describe('a position', () => {
	it.each([
		[0, '0:00.0'],
		[479_700, '7:59.7'],
		[600_000, '10:00.0'],
		[7_200_400, '2:00:00.4'],
		[90_061_000, '25:01:01.0'],
	])('of %i ms is written and read as %s', (ms, text) => {
		expect([positionText(ms), parsePosition(text)]).toEqual([text, ms]);
	});

	it('can be typed in seconds, but not in words', () => {
		expect([' 95 ', '', '-1', '1:', '2m'].map(parsePosition)).toEqual([95_000, ...Array(4).fill(undefined)]);
	});
});

describe('seek bar marks', () => {
	it('form one SVG path with one tick per position', () => {
		const at = (atMs: number) => ({ atMs, member: 'n3', to: 'dead' as const });
		expect(markPath([at(0), at(30_000), at(30_010), at(60_000)], 60_000, 2, 8)).toBe('M0 2v8M500 2v8M1000 2v8');
		expect(markPath([], 0, 2, 8)).toBe('');
		expect(markPath([at(0)], 0, 2, 8)).toBe('M0 2v8');
	});
});

describe('viewShares', () => {
	it('returns the fraction of views that hold each state', () => {
		expect(viewShares(PLAYBACK).get('n3')).toEqual([
			{ state: 'alive', share: 0.75 },
			{ state: 'suspect', share: 0.25 },
		]);
		expect(viewShares(undefined).size).toBe(0);
	});
});
