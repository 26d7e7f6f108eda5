// Keys are placed as in the release, so that the members of a mixed cluster agree on every owner.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Group } from '../../src/mesh/index.ts';
import { createHashRing, type RingView } from '../../src/ring/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { converged } from '../support/simulated.ts';
import { importEntryPoint } from './entry-points.ts';
import { release } from './release-build.ts';

const name = fc.oneof(
	fc.nat(24).map((i) => `m${i}`),
	fc.string({ unit: 'grapheme', minLength: 1, maxLength: 3 }),
);
const key = fc.oneof(
	fc.string(),
	fc.string({ unit: 'binary' }),
	fc.string({ minLength: 257 }),
	fc.nat(),
	fc.uint8Array(),
);
const keys = fc.array(key, { minLength: 10, maxLength: 10 });
const COUNTS = [1, 1.5, 2, 3, 16, 17, 99];

/** `undefined` removes the member. */
const change = fc.record({ name, weight: fc.constantFrom(1, 1, 1, 0, 3, undefined), isCloned: fc.boolean() });
const tags = fc.record({ role: fc.constantFrom('store', 'store', 'api'), zone: fc.constantFrom('a', 'a', 'b', 'c') });
const member = fc.record({ name, tags, weight: fc.constantFrom(1, 1, 0, 2) });

it('a ring and its clones have the same owners after any changes', async () => {
	const released = await importEntryPoint<{ createHashRing: typeof createHashRing }>(release, '/ring');
	const property = fc.property(fc.array(change, { maxLength: 40, size: 'max' }), keys, (changes, sample) => {
		const placements = (create: typeof createHashRing): unknown[] => {
			const ring = create();
			const rings: RingView[] = [ring];
			for (const { name, weight, isCloned } of changes) {
				if (isCloned) rings.push(ring.clone());
				if (weight === undefined) ring.remove(name);
				else ring.add(name, weight);
				ring.owner(name);
			}
			const owners = (each: RingView): unknown => sample.map((key) => COUNTS.map((count) => each.owners(key, count)));
			return rings.map((each) => [each.size, each.fingerprint, sample.map((key) => each.owner(key)), owners(each)]);
		};
		expect(placements(createHashRing)).toEqual(placements(released.createHashRing));
	});
	await fc.assert(property, { numRuns: 15 });
});

it('nodes route and place replicas alike, also around a suspect', async () => {
	const released = await importEntryPoint<{ runCluster: typeof runCluster }>(release, '/testing');
	const members = fc.uniqueArray(member, { selector: ({ name }) => name, minLength: 2, maxLength: 7 });
	const property = fc.property(members, keys, async (options, sample) => {
		const names = (group: Group): unknown[] =>
			sample.map((key) => [
				group.owns(key),
				...COUNTS.map((count) => [group.route(key, count), group.replicas(key, count)].map(namesOf)),
			]);
		const placements = (run: typeof runCluster): Promise<unknown[]> =>
			run({}, async (cluster) => {
				for (const each of options) await cluster.start(each);
				await converged(cluster);
				const [mesh, other] = [cluster.nodes[0]!, cluster.nodes[1]!];
				const groups = [mesh, mesh.group({ role: 'store' }), mesh.group({}, { spread: 'zone' })];
				const before = groups.map((group) => [namesOf(group.members), names(group)]);
				cluster.vanish(other.name);
				await cluster.until(() => mesh.member(other.name)?.state === 'suspect');
				return [before, groups.map(names)];
			});
		expect(await placements(runCluster)).toEqual(await placements(released.runCluster));
	});
	await fc.assert(property, { numRuns: 10 });
});

function namesOf(members: Group['members']): string[] {
	return members.map(({ name }) => name);
}
