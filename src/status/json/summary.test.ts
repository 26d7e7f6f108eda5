// Tests the cluster summary.
import { describe, expect, it } from 'vitest';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { digestText } from '../format/digest-text.ts';
import { meshSummary } from '../index.ts';

describe('meshSummary', () => {
	it('counts members by state, with alive and suspect ones (including the local node) as active', () => {
		const source = testSource([
			testMember('a'),
			testMember('b', { state: 'suspect' }),
			testMember('c', { state: 'dead' }),
			testMember('d', { state: 'left' }),
			testMember('e'),
		]);
		expect(meshSummary(source)).toEqual({
			self: 'a',
			members: 5,
			counts: { alive: 2, suspect: 1, dead: 1, left: 1 },
			active: 3,
			digest: '7f3a91c2000000ff',
			ring: { fingerprint: 'c41f08d2c41f08d2', size: 3 },
			health: 0,
		});
	});

	it('formats a digest as 16 hex digits, even with negative 32-bit words', () => {
		expect(digestText({ a: -1, b: 0 })).toBe('ffffffff00000000');
	});
});
