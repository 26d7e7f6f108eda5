// Selects the members that a key is routed to, preferring those that are neither suspect nor degraded.

import type { Member } from '../swim/index.ts';
import type { RingKey, RingView } from './hash-ring.ts';

/**
 * The owner of the key and the next members on the ring, `count` in total: first those that `isAvailable` accepts, with
 * the degraded ones last, then the others. Empty if no member owns keys.
 */
export function responsible(
	ring: RingView,
	key: RingKey,
	count: number,
	member: (name: string) => Member | undefined,
	isAvailable: (member: Member) => boolean,
): Member[] {
	// Nearly always the first members are available, so only as many as needed are looked up.
	for (let limit = count; ; limit *= 2) {
		const owners = ring.owners(key, limit).flatMap((name) => member(name) ?? []);
		const first = owners.filter((each) => !each.degraded && isAvailable(each));
		if (first.length >= count) return first.slice(0, count);
		if (limit < ring.size) continue;
		const degraded = owners.filter((each) => each.degraded && isAvailable(each));
		return [...first, ...degraded, ...owners.filter((each) => !isAvailable(each))].slice(0, count);
	}
}

/** Like `responsible`, but an unavailable member only moves to the end, and a degraded one keeps its place. */
export function replicasOf(
	ring: RingView,
	key: RingKey,
	count: number,
	member: (name: string) => Member | undefined,
	isAvailable: (member: Member) => boolean,
): Member[] {
	const owners = ring.owners(key, Math.floor(count)).flatMap((name) => member(name) ?? []);
	return owners.every(isAvailable)
		? owners
		: [...owners.filter(isAvailable), ...owners.filter((each) => !isAvailable(each))];
}
