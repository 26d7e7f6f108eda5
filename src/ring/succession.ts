// Calculates the takeover if a member dies: each of its arcs moves to the next point of another member.
// The loops go backwards around the circle, so the heir is the last other member that they have passed.

import { arcBefore, type Points } from './points.ts';

/** Number of members that take over the keys of a slot, and the largest gain. */
export interface Takeover {
	readonly heirs: number;
	readonly most: number;
}

/** The arcs of one member, and the slot to which each of them moves. */
interface Arcs {
	readonly heirs: Uint32Array;
	readonly shares: Float64Array;
}

/** The takeover summary of every member, indexed by slot. */
export function takeovers(points: Points): Takeover[] {
	if (points.owners < 2) return points.names.map(() => ({ heirs: 0, most: 0 }));
	// Indexed by heir, and reused for all members, because a `Map` for each would take most of the time.
	const gains = new Float64Array(points.names.length);
	const gainsFrom = new Int32Array(points.names.length).fill(-1);
	return arcsBySlot(points).map(({ heirs, shares }, slot) => {
		let count = 0;
		let most = 0;
		for (let i = 0; i < heirs.length; i++) {
			const heir = heirs[i]!;
			if (gainsFrom[heir] !== slot) {
				gainsFrom[heir] = slot;
				gains[heir] = 0;
				count++;
			}
			gains[heir]! += shares[i]!;
			most = Math.max(most, gains[heir]!);
		}
		return { heirs: count, most };
	});
}

/** The gain of each slot if this one is removed. */
export function heirsOf(points: Points, slot: number): ReadonlyMap<number, number> {
	const gains = new Map<number, number>();
	if (points.owners < 2) return gains;
	let heir = firstOther(points, slot);
	for (let at = points.length - 1; at >= 0; at--) {
		if (points.slot[at] === slot) gains.set(heir, (gains.get(heir) ?? 0) + arcBefore(points, at));
		else heir = points.slot[at]!;
	}
	return gains;
}

function arcsBySlot(points: Points): Arcs[] {
	const arcs = Array.from(countBySlot(points), (count) => ({
		heirs: new Uint32Array(count),
		shares: new Float64Array(count),
	}));
	const filled = new Uint32Array(arcs.length);
	let owner = points.slot[points.length - 1]!;
	let heir = firstOther(points, owner);
	for (let at = points.length - 1; at >= 0; at--) {
		if (points.slot[at] !== owner) heir = owner;
		owner = points.slot[at]!;
		const { heirs, shares } = arcs[owner]!;
		const i = filled[owner]!++;
		heirs[i] = heir;
		shares[i] = arcBefore(points, at);
	}
	return arcs;
}

/** The heir of the arcs that the slot has at the end of the circle. */
function firstOther(points: Points, slot: number): number {
	return points.slot.find((other) => other !== slot)!;
}

function countBySlot({ slot, length, names }: Points): Uint32Array {
	const counts = new Uint32Array(names.length);
	for (let at = 0; at < length; at++) counts[slot[at]!]!++;
	return counts;
}
