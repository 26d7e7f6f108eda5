// Compares the ring after random changes with a reference model that orders members by their next point.

import { describe, expect, it, vi } from 'vitest';
import { slowIt } from '../../test/support/slow.ts';
import { type Random, seededRandom, utf8, xxHash32 } from '../base/index.ts';
import { Circle, Walk } from './circle.ts';
import { createHashRing, type HashRing } from './hash-ring.ts';
import { MAX_POINTS, POINTS_PER_WEIGHT, pointCount, SEED_HIGH, SEED_LOW, thinningFor, writePoints } from './points.ts';

type Weights = Map<string, number>;

const drawn = new Map<string, { readonly high: Uint32Array; readonly low: Uint32Array }>();

/** Distance on the circle from a key to the next point of the member. */
function distance(member: string, count: number, [high, low]: readonly [number, number]): bigint {
	const points = drawn.get(member) ?? { high: new Uint32Array(4_096), low: new Uint32Array(4_096) };
	if (!drawn.has(member)) writePoints(member, 4_096, points.high, points.low);
	drawn.set(member, points);
	let [nearest, nearestLow] = [Number.POSITIVE_INFINITY, 0];
	for (let i = 0; i < count; i++) {
		const isBefore = points.high[i]! < high || (points.high[i] === high && points.low[i]! < low);
		const ahead = points.high[i]! - high + (isBefore ? 2 ** 32 : 0);
		if (ahead > nearest || (ahead === nearest && points.low[i]! >= nearestLow)) continue;
		[nearest, nearestLow] = [ahead, points.low[i]!];
	}
	return (BigInt(nearest) << 32n) + BigInt(nearestLow);
}

function succession(weights: Weights, key: string): string[] {
	const name = utf8(key);
	const position = [xxHash32(name, SEED_HIGH), xxHash32(name, SEED_LOW)] as const;
	return [...weights]
		.filter(([, weight]) => weight > 0)
		.map(([member, weight]) => ({ member, ahead: distance(member, weight * POINTS_PER_WEIGHT, position) }))
		.sort((a, b) => (a.ahead < b.ahead ? -1 : 1))
		.map(({ member }) => member);
}

function change(random: Random, weights: Weights, ring: HashRing, members: number): void {
	const member = `longbow-${random.uint32() % members}`;
	const weight = random.uint32() % 5;
	if (weight === 4) {
		weights.delete(member);
		ring.remove(member);
	} else {
		weights.set(member, weight);
		ring.add(member, weight);
	}
}

function expectSuccession(ring: HashRing, weights: Weights, key: string, what: string): void {
	const members = succession(weights, key);
	expect(ring.owner(key), what).toBe(members[0]);
	expect(ring.owners(key, 3), what).toEqual(members.slice(0, 3));
}

describe('a ring', () => {
	slowIt.each([3, 40])('of up to %i members matches the reference model after each change', (members) => {
		const random = seededRandom(members);
		const weights: Weights = new Map();
		const ring = createHashRing();
		for (let changes = 0; changes < 250; changes++) {
			change(random, weights, ring, members);
			// Sometimes let many changes accumulate before a lookup.
			if (changes % 100 > 50) continue;
			for (let i = 0; i < 3; i++) expectSuccession(ring, weights, `key-${random.uint32()}`, `change ${changes}`);
		}
		const fresh = createHashRing();
		for (const [member, weight] of weights) fresh.add(member, weight);
		expect(ring.shares()).toEqual(fresh.shares());
		expect(ring.takeovers()).toEqual(fresh.takeovers());
	});

	it('returns every member once, in the order of the reference model', () => {
		const weights: Weights = new Map(Array.from({ length: 50 }, (_, i) => [`longbow-${i}`, 1]));
		const ring = createHashRing();
		for (const [member, weight] of weights) ring.add(member, weight);
		expect(ring.owners('key', 100)).toEqual(succession(weights, 'key'));
	});

	slowIt('matches a freshly built ring after its weights cross MAX_POINTS', () => {
		const [ring, fresh] = [createHashRing(), createHashRing()];
		for (let i = 0; i < 5; i++) fresh.add(`longbow-${i}`, 1_000);
		for (let i = 0; i < 4; i++) ring.add(`longbow-${i}`, 1_000);
		const keys = Array.from({ length: 20 }, (_, i) => `key-${i}`);
		const before = keys.map((key) => ring.owners(key, 4));
		ring.add('longbow-4', 1_000);
		expect(keys.map((key) => ring.owners(key, 5))).toEqual(keys.map((key) => fresh.owners(key, 5)));
		ring.remove('longbow-4');
		expect(keys.map((key) => ring.owners(key, 4))).toEqual(before);
	});
});

describe('a copy', () => {
	it.each([3, 40])('of a ring of up to %i members is independent of the original', (members) => {
		const random = seededRandom(members);
		const weights: Weights = new Map();
		const ring = createHashRing();
		for (let changes = 0; changes < 3 * members; changes++) change(random, weights, ring, members);
		for (let copies = 0; copies < 10; copies++) {
			const [copy, earlier] = [ring.clone(), new Map(weights)];
			for (let changes = 0; changes < 8; changes++) {
				change(random, weights, ring, members);
				if (changes > 4) change(random, earlier, copy, members);
				const key = `key-${random.uint32()}`;
				expectSuccession(copy, earlier, key, `copy ${copies}, change ${changes}`);
				expectSuccession(ring, weights, key, `copy ${copies}, change ${changes}`);
			}
		}
	});
});

describe('a circle without lookups', () => {
	/** The most points that have waited in its sectors at once, while each of 40 members replaces the oldest one. */
	function mostPending(members: number, weight: number): number {
		const circle = new Circle(new Map(Array.from({ length: members }, (_, i) => [`longbow-${i}`, weight])), 0);
		circle.points();
		let [pending, most] = [0, 0];
		for (const sector of circle.sectors) {
			const [note, settle] = [sector.note.bind(sector), sector.settle.bind(sector)];
			let own = 0;
			sector.note = (...point) => {
				own++;
				most = Math.max(most, ++pending);
				note(...point);
			};
			sector.settle = () => {
				pending -= own;
				own = 0;
				return settle();
			};
		}
		for (let i = 0; i < 40; i++) {
			circle.set(`longbow-${members + i}`, weight);
			circle.set(`longbow-${i}`, 0);
		}
		return most;
	}

	it.each([
		[10, 4],
		[40, 1],
	])('of %i members with weight %i has fewer pending changes than points', (members, weight) => {
		expect(mostPending(members, weight)).toBeLessThan(members * weight * POINTS_PER_WEIGHT);
	});

	it('settles all sectors when most of its points are removed', () => {
		const circle = new Circle(new Map(Object.entries({ light: 1, heavy: 100 })), 0);
		const settles = circle.sectors.map((sector) => vi.spyOn(sector, 'settle'));
		circle.set('heavy', 0);
		expect(settles.map(({ mock }) => mock.calls.length)).toEqual(settles.map(() => 1));
	});

	it('settles every sector before it reuses a slot, however small the changes are', () => {
		const circle = new Circle(new Map([['heavy', 1_000]]), 4);
		const settles = circle.sectors.map((sector) => vi.spyOn(sector, 'settle'));
		for (let i = 0; i < 512; i++) circle.set('light', (i + 1) % 2);
		expect(settles.map(({ mock }) => mock.calls.length)).toEqual(settles.map(() => 1));
	});
});

describe('thinning', () => {
	it('starts above a total weight of 4,096 and halves the points of every member', () => {
		expect(MAX_POINTS / POINTS_PER_WEIGHT).toBeGreaterThanOrEqual(4_096);
		expect([4_096, 4_097, 8_192, 8_193].map(thinningFor)).toEqual([0, 1, 1, 2]);
		expect([0, 1, 10].map((weight) => pointCount(weight, 2))).toEqual([0, 256, 2_560]);
	});

	it('keeps at least one point per member', () => {
		const points = new Circle(
			new Map([
				['heavy', 1_000],
				['light', 1],
			]),
			14,
		).points();
		expect(points.length).toBe(62 + 1);
		expect(points.names).toContain('light');
	});
});

it('orders the points of two circles by their low words if the high words are equal', () => {
	// Both members have a point with this high word. The order of their names is the opposite.
	const walkOf = (member: string): Walk => new Walk(new Circle(new Map([[member, 1]]), 0), 367_789_217, () => 0);
	const [first, second] = [walkOf('n378'), walkOf('n173')];
	expect([first.isBefore(second), second.isBefore(first)]).toEqual([true, false]);
});
