// Calculates the owners of evenly spaced keys and the takeover of a member for drawings, without sorting all points.

import { pointCount, thinningFor, writePoints } from './points.ts';

/** The owners of evenly spaced keys. */
export interface RingSteps {
	/** Members with at least one point. */
	readonly names: readonly string[];
	/** Total number of points. */
	readonly points: number;
	/** For each of the equal steps of the circle, the index in `names` of the owner of its middle. */
	readonly owners: Uint32Array;
}

/** The key ranges of a member, and who takes them over if it dies. */
export interface Takeover {
	/** Its arcs as shares of the circle, 0 to 1, with start ≤ end. */
	readonly arcs: readonly (readonly [from: number, to: number])[];
	/** Number of members that take over keys. */
	readonly heirs: number;
	/** The largest gain of one member, as a share of all keys. */
	readonly most: number;
}

const TURN = 2 ** 32;
/** Only the high half of positions is compared, which is exact to 2^-32 of the circle. */
const NO_POINT = Number.POSITIVE_INFINITY;

/** The owners of `count` evenly spaced keys. */
export function ringSteps(weights: ReadonlyMap<string, number>, count: number): RingSteps {
	const names: string[] = [];
	const owners = new Uint32Array(count);
	const nearest = new Float64Array(count).fill(NO_POINT);
	const scale = count / TURN;
	let points = 0;
	eachMember(weights, (name, high, length) => {
		const owner = names.push(name) - 1;
		points += length;
		for (let i = 0; i < length; i++) {
			// The last step whose middle is at or before the point; wraps around to the last step.
			const at = high[i]! * scale - 0.5;
			const step = at < 0 ? count - 1 : Math.floor(at);
			const distance = at < 0 ? at + 1 : at - step;
			if (distance >= nearest[step]!) continue;
			nearest[step] = distance;
			owners[step] = owner;
		}
	});
	if (points === 0) return { names, points, owners: new Uint32Array(0) };
	// A step without its own point has the same owner as the next step. Two rounds handle the wrap-around.
	for (let at = 2 * count - 1; at >= 0; at--) {
		const step = at % count;
		if (nearest[step] !== NO_POINT) continue;
		const next = (step + 1) % count;
		if (nearest[next] === NO_POINT) continue;
		nearest[step] = nearest[next]! + 1;
		owners[step] = owners[next]!;
	}
	return { names, points, owners };
}

/** The takeover if the member dies: each of its arcs moves to the owner of the next point of another member. */
export function ringTakeover(weights: ReadonlyMap<string, number>, member: string): Takeover {
	const own = ownPoints(weights, member);
	if (own.length === 0) return { arcs: [], heirs: 0, most: 0 };
	const gaps = gapsOf(weights, member, own);
	const gains = new Map<number, number>();
	const arcs: (readonly [number, number])[] = [];
	let heir = -1;
	// Two rounds backwards, so that the new owner is also known for the last points.
	for (let at = 2 * own.length - 1; at >= 0; at--) {
		const gap = at % own.length;
		const next = gaps.heir[(gap + 1) % own.length]!;
		if (next !== -1) heir = next;
		if (at >= own.length || heir === -1) continue;
		const before = gaps.last[gap]! === -1 ? own[(gap + own.length - 1) % own.length]! : gaps.last[gap]!;
		const [from, to] = [before / TURN, own[gap]! / TURN];
		if (from <= to) arcs.push([from, to]);
		else arcs.push([from, 1], [0, to]);
		gains.set(heir, (gains.get(heir) ?? 0) + ((to - from + 1) % 1));
	}
	return { arcs, heirs: gains.size, most: Math.max(0, ...gains.values()) };
}

/**
 * For the gap before each point of the member: the first and last point of other members, and the owner of the first.
 */
interface Gaps {
	readonly first: Float64Array;
	readonly last: Float64Array;
	readonly heir: Int32Array;
}

const GUIDE_BITS = 14;

function gapsOf(weights: ReadonlyMap<string, number>, member: string, own: Uint32Array): Gaps {
	const first = new Float64Array(own.length).fill(NO_POINT);
	const last = new Float64Array(own.length).fill(-1);
	const heir = new Int32Array(own.length).fill(-1);
	const shift = 32 - GUIDE_BITS;
	const guide = new Uint32Array(2 ** GUIDE_BITS);
	for (let range = 0, at = 0; range < guide.length; range++) {
		while (at < own.length && own[at]! >>> shift < range) at++;
		guide[range] = at;
	}
	const end = own[own.length - 1]!;
	let number = 0;
	eachMember(weights, (name, high, length) => {
		const other = number++;
		if (name === member) return;
		for (let i = 0; i < length; i++) {
			const point = high[i]!;
			let gap = guide[point >>> shift]!;
			while (gap < own.length && own[gap]! < point) gap++;
			if (gap === own.length) gap = 0;
			// The gap before the first own point wraps around, so points after the last own point come first in it.
			const order = point > end ? point - TURN : point;
			if (order < first[gap]!) {
				first[gap] = order;
				heir[gap] = other;
			}
			const latest = last[gap]!;
			if (latest === -1 || order > (latest > end ? latest - TURN : latest)) last[gap] = point;
		}
	});
	return { first, last, heir };
}

function ownPoints(weights: ReadonlyMap<string, number>, member: string): Uint32Array {
	const length = pointCount(weights.get(member) ?? 0, thinningFor(totalOf(weights)));
	const high = new Uint32Array(length);
	writePoints(member, length, high, new Uint32Array(length));
	return high.sort();
}

/** Yields the points of each member in reused arrays. */
function eachMember(
	weights: ReadonlyMap<string, number>,
	visit: (name: string, high: Uint32Array, length: number) => void,
): void {
	const thinning = thinningFor(totalOf(weights));
	const room = pointCount(Math.max(0, ...weights.values()), thinning);
	const high = new Uint32Array(room);
	const low = new Uint32Array(room);
	for (const [name, weight] of weights) {
		if (weight === 0) continue;
		const length = pointCount(weight, thinning);
		writePoints(name, length, high, low);
		visit(name, high, length);
	}
}

function totalOf(weights: ReadonlyMap<string, number>): number {
	let total = 0;
	for (const weight of weights.values()) total += weight;
	return total;
}
