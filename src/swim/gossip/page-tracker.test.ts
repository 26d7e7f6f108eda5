// A response with a missing page is requested again.

import { expect, it } from 'vitest';
import { SyncPage } from '../message.ts';
import { BUCKETS } from '../state/view-digest.ts';
import { PageTracker } from './page-tracker.ts';

/** The lowest name hash in a bucket. */
const bucketStart = (bucket: number): number => (bucket * 2 ** 32) / BUCKETS;

/** The peer has one member in each of the buckets 1 to 8. This node has members in the `own` buckets. */
function transfer(own: readonly number[] = []) {
	const sums = new Uint32Array(2 * BUCKETS);
	for (const bucket of own) sums[2 * bucket] = 1;
	const tracker = new PageTracker(sums);
	tracker.nextRequest();
	const differs = Uint8Array.from({ length: BUCKETS / 8 }, (_, i) => [0b1111_1110, 0b1][i] ?? 0);
	const receive = (...buckets: number[]): boolean => {
		const page = new SyncPage();
		page.differs.set(differs, 0, differs.length);
		page.end = buckets.length === 0 || buckets.includes(8);
		return tracker.add(page, buckets.map(bucketStart));
	};
	return { tracker, receive };
}

it('continues after three pages, and ignores their duplicates', () => {
	const { tracker, receive } = transfer();
	for (const bucket of [1, 2, 3]) receive(bucket);
	expect([tracker.isResponseComplete, tracker.hasLast]).toEqual([true, false]);
	expect(tracker.nextRequest()).toBe(bucketStart(3) + 1);
	expect(receive(3)).toBe(false);
});

it('is not complete with the last page until the earlier ones have arrived', () => {
	const { tracker, receive } = transfer();
	receive(7, 8);
	receive(1, 2, 3);
	expect(tracker.isResponseComplete).toBe(false);
	receive(4, 5, 6);
	expect([tracker.isResponseComplete, tracker.hasLast]).toEqual([true, true]);
});

it('repeats a request of which only two pages arrived, also if it has members in all buckets', () => {
	const { tracker, receive } = transfer([1, 2, 3]);
	receive(1);
	receive(3);
	expect(tracker.nextRequest()).toBe(0);
});

it('expects no record in a bucket that differs by a member of this node', () => {
	const { tracker, receive } = transfer([1]);
	receive(2, 3, 4, 5, 6, 7, 8);
	expect(tracker.isResponseComplete).toBe(true);
});

it('takes an empty last page for the whole response', () => {
	const { tracker, receive } = transfer();
	receive();
	expect(tracker.isResponseComplete).toBe(true);
});

it('takes a gap for no lost page if the peer also omits a record within a page', () => {
	const { tracker, receive } = transfer();
	receive(6, 8);
	expect(tracker.isResponseComplete).toBe(true);
});

it('accepts a gap that stays in seven responses', () => {
	const { tracker, receive } = transfer();
	const verdicts = [1, 2, 3, 4, 5, 6, 7].map(() => {
		tracker.nextRequest();
		receive(8);
		return tracker.isResponseComplete;
	});
	expect(verdicts).toEqual([false, false, false, false, false, false, true]);
});
