// Selects the members that a key is routed to, preferring those that are not suspect, silent or degraded.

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
	const isPreferred = (each: Member): boolean => !each.degraded && isAvailable(each);
	// Nearly always the first members are available, so only as many as needed are looked up.
	for (let limit = count; ; limit *= 2) {
		const owners = ownersOf(ring, key, limit, member);
		if (owners.length === count && owners.every(isPreferred)) return owners;
		const first = owners.filter(isPreferred);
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
	const owners = ownersOf(ring, key, Math.floor(count), member);
	return owners.every(isAvailable)
		? owners
		: [...owners.filter(isAvailable), ...owners.filter((each) => !isAvailable(each))];
}

function ownersOf(ring: RingView, key: RingKey, count: number, member: (name: string) => Member | undefined): Member[] {
	// `flatMap`, and a walk for one owner, would each take longer than the lookup itself.
	if (count === 1) {
		const name = ring.owner(key);
		const owner = name === undefined ? undefined : member(name);
		return owner ? [owner] : [];
	}
	const owners: Member[] = [];
	for (const name of ring.owners(key, count)) {
		const owner = member(name);
		if (owner) owners.push(owner);
	}
	return owners;
}
