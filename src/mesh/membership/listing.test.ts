// How often a node asks the memberlist peers that do not list it.

import { expect, it } from 'vitest';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { seededRandom } from '../../base/index.ts';
import { Listing } from './listing.ts';

it('asks every 6.4 s for two minutes, and then every 30 s', () => {
	const status = testSource();
	status.members = [testMember('a'), testMember('serf', { own: false })];
	const askedAtMs: number[] = [];
	let nowMs = 0;
	const listing: Listing = new Listing({
		status,
		random: seededRandom(1),
		pushPull(peer) {
			askedAtMs.push(nowMs);
			listing.noteState(peer, false);
		},
	});
	for (; nowMs < 300_000; nowMs += 100) expect(listing.check()).toBe(true);
	const intervalsMs = (fromMs: number, toMs: number): Set<number> =>
		new Set(askedAtMs.flatMap((at, i) => (at >= fromMs && at < toMs ? [askedAtMs[i + 1]! - at] : [])));
	expect(intervalsMs(10_000, 119_000)).toEqual(new Set([6_400]));
	expect(intervalsMs(120_000, 250_000)).toEqual(new Set([30_000]));
});
