// Compares the sampled ring used for drawings with the real ring.

import { describe, expect, it } from 'vitest';
import { Circle } from './circle.ts';
import { createHashRing } from './hash-ring.ts';
import { ringSteps, ringTakeover } from './ring-map.ts';

const weightsOf = (count: number) =>
	new Map(Array.from({ length: count }, (_, at) => [`longbow-${at}`, at === 3 ? 2 : 1] as const));

function shares(weights: ReadonlyMap<string, number>, without?: string): Map<string, number> {
	const ring = createHashRing();
	for (const [name, weight] of weights) if (name !== without) ring.add(name, weight);
	return new Map(ring.shares().map(({ member, share }) => [member, share]));
}

describe('ringSteps', () => {
	it.each([1, 2, 24])('assigns each step to the owner of its midpoint, with %i members', (count) => {
		const weights = weightsOf(count);
		const { names, points, owners } = ringSteps(weights, 5_000);
		const circle = new Circle(weights, 0);
		expect(points).toBe(circle.points().length);
		for (const [at, owner] of owners.entries()) {
			const middle = Math.ceil(((at + 0.5) / 5_000) * 2 ** 32);
			expect(names[owner]).toBe(circle.owner(middle, () => 0));
		}
	});

	it('returns no steps for a ring without owners', () => {
		expect(ringSteps(new Map([['a', 0]]), 10).owners.length).toBe(0);
	});
});

describe('a takeover', () => {
	it.each([
		[2, 'longbow-0'], // one of its arcs crosses the start of the circle
		[2, 'longbow-1'],
		[24, 'longbow-3'],
		[24, 'longbow-20'],
		[100, 'longbow-7'],
	])('among %i members equals the gains from removing %s', (count, member) => {
		const weights = weightsOf(count);
		const [before, after] = [shares(weights), shares(weights, member)];
		const gains = [...after].map(([name, share]) => share - before.get(name)!).filter((gain) => gain > 1e-9);
		const { arcs, heirs, most } = ringTakeover(weights, member);
		expect(heirs).toBe(gains.length);
		expect(most).toBeCloseTo(Math.max(...gains), 6);
		const owned = arcs.reduce((sum, [from, to]) => sum + to - from, 0);
		expect(owned).toBeCloseTo(before.get(member)!, 6);
		const circle = new Circle(weights, 0);
		for (const [from, to] of arcs) {
			expect(circle.owner(Math.floor(((from + to) / 2) * 2 ** 32), () => 0)).toBe(member);
		}
	});

	it('is empty for the only member and for an unknown member', () => {
		expect(ringTakeover(new Map([['a', 1]]), 'a')).toEqual({ arcs: [], heirs: 0, most: 0 });
		expect(ringTakeover(weightsOf(3), 'unknown')).toEqual({ arcs: [], heirs: 0, most: 0 });
	});
});
