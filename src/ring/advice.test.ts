// The advice about weights and zones agrees with the placement that it describes.

import { expect, it } from 'vitest';
import { nearWeightStep, overloadedZone } from './advice.ts';
import { spreadRing } from './placement.ts';
import { thinningFor } from './points.ts';
import type { ZoneMember } from './zones.ts';

const equal = (count: number, weight: number): { weight: number }[] => Array(count).fill({ weight });

it.each([1, 7, 100, 700, 1_000])('members of weight %d are near a step on both sides of it', (weight) => {
	let steps = 0;
	for (let count = 1; count * weight < 17_000; count++) {
		if (thinningFor(count * weight) === thinningFor((count + 1) * weight)) continue;
		const step = 4_096 * 2 ** steps++;
		expect([nearWeightStep(equal(count, weight)), nearWeightStep(equal(count + 1, weight))]).toEqual([step, step]);
	}
	expect(steps).toBe(3);
});

it.each([
	[0, 1],
	[3_600, 1],
	[36, 100],
	[60, 100],
	[3, 1_000],
])('%d members of weight %d are not near a step', (count, weight) => {
	expect(nearWeightStep(equal(count, weight))).toBeUndefined();
});

function zonesOf(sizes: readonly number[]): ZoneMember[] {
	return sizes.flatMap((size, zone) =>
		Array.from({ length: size }, (_, i) => ({ name: `m${zone}-${i}`, weight: 1, zone: `z${zone}` })),
	);
}

it.each([[[9, 1]], [[5, 5, 1]], [[17, 1, 1, 1]], [[12, 12, 2, 1]]])(
	'in zones of %j members, the overload of the smallest matches the placement',
	(sizes) => {
		const members = zonesOf(sizes);
		const { names, overload } = overloadedZone(members)!;
		const [ring, replicas, keys] = [spreadRing(members), Math.min(3, sizes.length), 2_000];
		let stored = 0;
		for (let key = 0; key < keys; key++) if (ring.owners(key, replicas).includes(names[0]!)) stored++;
		expect(stored / ((keys * replicas) / members.length) / overload).toBeCloseTo(1, 0.5);
	},
);

it.each([[[]], [[5]], [[2, 1]], [[2, 2, 1]], [[3, 3, 2]], [[9, 9, 9, 1]]])('zones of %j members are fine', (sizes) => {
	expect(overloadedZone(zonesOf(sizes))).toBeUndefined();
});
