// Properties of group rings and spread placement.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createHashRing, placementOf, type RingView, weightOf } from '../../src/ring/index.ts';
import { MemberTable, spreadOrder } from '../support/placements.ts';

const RUNS = { numRuns: 25 };
const KEYS = Array.from({ length: 30 }, (_, i) => `user:${i}`);

/** One zone is large, so that the others are often small enough to get their own points. */
const zone = fc.oneof({ arbitrary: fc.constant('a'), weight: 2 }, fc.constantFrom('b', 'c', 'd', ''));
const tags = fc.record(
	{ zone, role: fc.constantFrom('store', 'store', 'store', 'api'), w: fc.constantFrom('1', '1', '0', '3') },
	{ requiredKeys: ['role'] },
);
const members = fc.array(tags, { maxLength: 24, size: 'max' });
const counts = fc.integer({ min: 1, max: 9 });

function setUp(list: readonly Record<string, string>[]) {
	const table = new MemberTable();
	for (const [i, each] of list.entries()) table.set(`m${i}`, each);
	const placement = placementOf(table, { role: 'store' }, 'zone');
	return { table, placement, zoneOf: (name: string) => table.member(name)?.tags.zone };
}

const ownersOn = (ring: RingView, count: number): string[][] => KEYS.map((key) => ring.owners(key, count));

function specified(table: MemberTable, count: number): string[][] {
	const ring = createHashRing();
	for (const member of table.members) if (member.tags.role === 'store') ring.add(member.name, weightOf(member));
	const zoneOf = (name: string) => table.member(name)?.tags.zone;
	return ownersOn(ring, ring.size).map((names) => spreadOrder(names, zoneOf).slice(0, count));
}

it('follows the specification through any changes, and a snapshot keeps the earlier placement', async () => {
	const changes = fc.array(fc.tuple(fc.nat(24), fc.option(tags, { nil: undefined })), { minLength: 1, maxLength: 3 });
	const property = fc.property(members, changes, counts, (list, steps, count) => {
		const { table, placement } = setUp(list);
		for (const [index, changed] of steps) {
			const [before, snapshot] = [ownersOn(placement.ring, count), placement.snapshot()];
			table.set(`m${index}`, changed);
			const after = ownersOn(placement.ring, count);
			expect(after).toEqual(specified(table, count));
			expect(ownersOn(snapshot.ring, count)).toEqual(before);
			if (snapshot.isCurrent()) expect(after).toEqual(before);
		}
	});
	await fc.assert(property, RUNS);
});

it.each([10, 3_000])('follows the specification after %d changes that nothing has read', (changes) => {
	const { table, placement } = setUp([...'abcd'].map((name) => ({ role: 'store', zone: name })));
	expect(placement.ring.size).toBe(4);
	table.set('m0', undefined);
	table.set('m1', { role: 'api' });
	table.set('new', { role: 'store', zone: 'a' });
	for (let i = 0; i < changes; i++) table.set('m2', { role: 'store', w: `${1 + (i % 3)}` });
	expect(ownersOn(placement.ring, 3)).toEqual(specified(table, 3));
});

it('follows the specification with several very small zones', () => {
	const list = [...'aaabccd'].map((name) => ({ role: 'store', zone: name, w: name === 'a' ? '40' : '1' }));
	const { table, placement } = setUp(list);
	for (const count of [2, 3, 7]) expect(ownersOn(placement.ring, count)).toEqual(specified(table, count));
});

it('keeps the owner, and uses distinct zones whenever there are enough', async () => {
	const property = fc.property(members, counts, (list, count) => {
		const { placement, zoneOf } = setUp(list);
		const zones = new Set(placement.members.filter((member) => weightOf(member) > 0).map(({ name }) => zoneOf(name)));
		for (const key of KEYS) {
			const replicas = placement.ring.owners(key, count);
			expect(replicas[0]).toBe(placement.ring.owner(key));
			expect(new Set(replicas.map(zoneOf)).size).toBe(Math.min(count, zones.size));
		}
	});
	await fc.assert(property, RUNS);
});

it('changes at most one replica of a key when a member joins, and only to that member', async () => {
	const property = fc.property(members, zone, counts, (list, joined, count) => {
		const { table, placement } = setUp(list);
		const before = ownersOn(placement.ring, count);
		table.set('new', { role: 'store', zone: joined });
		for (const [i, after] of ownersOn(placement.ring, count).entries()) {
			expect([...before[i]!, 'new']).toEqual(expect.arrayContaining(after));
			expect(before[i]!.filter((name) => !after.includes(name)).length).toBeLessThanOrEqual(1);
		}
	});
	await fc.assert(property, RUNS);
});
