// Which round trips say something about the network.

import { expect, it } from 'vitest';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { lastRoundTrips } from './round-trips.ts';

it('leaves out dead members, and round trips that began before the last stall of this node', () => {
	const members = [
		testMember('before', { seenAt: 80_000 }),
		testMember('during', { seenAt: 90_500 }),
		testMember('after', { seenAt: 95_000 }),
		testMember('dead', { seenAt: 95_000, state: 'dead' }),
	];
	const rttMs = (name: string): number | undefined => (name === 'a' ? undefined : 1_000);
	const source = Object.assign(testSource([testMember('a'), ...members]), { rttMs });
	expect([...lastRoundTrips(source).keys()]).toEqual(['after', 'before', 'during']);
	source.emit({ type: 'stall', seq: 1, at: 90_000, lateMs: 1_000 });
	expect([...lastRoundTrips(source)]).toEqual([['after', 1_000]]);
});
