// Calculates the takeover if a member dies: each of its arcs moves to the next point of another member.
// The loops go backwards around the circle, so the heir is the last other member that they have passed.

import { arcBefore, type Points } from './points.ts';

/** Number of members that take over the keys of a slot, and the largest gain. */
export interface Takeover {
	readonly heirs: number;
	readonly most: number;
}

/** All arcs, grouped by the slot of their owner, and the slot to which each of them moves. */
interface Arcs {
	/** The arcs of a slot begin at its entry, and end before the next one. */
	readonly starts: Uint32Array;
	readonly heirs: Uint32Array;
	readonly shares: Float64Array;
}

/** The takeover summary of every member, indexed by slot. */
export function takeovers(points: Points): Takeover[] {
	if (points.owners < 2) return points.names.map(() => ({ heirs: 0, most: 0 }));
	// Indexed by heir, and reused for all members, because a `Map` for each would take most of the time.
	const gains = new Float64Array(points.names.length);
	const gainsFrom = new Int32Array(points.names.length).fill(-1);
	const { starts, heirs, shares } = arcsBySlot(points);
	return points.names.map((_, slot) => {
		const [start, end] = [starts[slot]!, starts[slot + 1]!];
		let count = 0;
		let most = 0;
		for (let i = start; i < end; i++) {
			const heir = heirs[i]!;
			count += Number(gainsFrom[heir] !== slot);
			gainsFrom[heir] = slot;
			gains[heir]! += shares[i]!;
			most = Math.max(most, gains[heir]!);
		}
		for (let i = start; i < end; i++) gains[heirs[i]!] = 0;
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

function arcsBySlot(points: Points): Arcs {
	const starts = startsBySlot(points);
	const next = starts.slice();
	const heirs = new Uint32Array(points.length);
	const shares = new Float64Array(points.length);
	let owner = points.slot[points.length - 1]!;
	let heir = firstOther(points, owner);
	for (let at = points.length - 1; at >= 0; at--) {
		if (points.slot[at] !== owner) heir = owner;
		owner = points.slot[at]!;
		const i = next[owner]!++;
		heirs[i] = heir;
		shares[i] = arcBefore(points, at);
	}
	return { starts, heirs, shares };
}

/** The heir of the arcs that the slot has at the end of the circle. */
function firstOther(points: Points, slot: number): number {
	return points.slot.find((other) => other !== slot)!;
}

function startsBySlot({ slot, length, names }: Points): Uint32Array {
	const starts = new Uint32Array(names.length + 1);
	for (let at = 0; at < length; at++) starts[slot[at]! + 1]!++;
	for (let i = 1; i < starts.length; i++) starts[i]! += starts[i - 1]!;
	return starts;
}
