// Properties of routing: a key is routed to its ring owners, with degraded members and then suspects last.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createHashRing, placementOf } from '../../src/ring/index.ts';
import { responsible } from '../../src/ring/routing.ts';
import type { Member } from '../../src/swim/index.ts';
import { casesOfSuite } from '../support/slow.ts';
import { testMember } from '../support/status-source.ts';

const member = fc.record({
	weight: fc.integer({ min: 0, max: 3 }),
	state: fc.constantFrom('alive', 'suspect'),
	zone: fc.constantFrom('a', 'a', 'b', 'c', 'd'),
	degraded: fc.constantFrom(undefined, true),
});
const members = fc.array(member, { maxLength: 24, size: 'max' });
const count = fc.oneof(fc.integer({ min: 1, max: 14 }), fc.constant(Number.POSITIVE_INFINITY));

it.each(casesOfSuite([undefined, 'zone']))(
	'returns up to count owners in order, healthy ones first and suspects last, spread by %s',
	async (spread) => {
		await fc.assert(
			fc.property(members, fc.string(), count, (all, key, wanted) => {
				const ring = createHashRing();
				const known = new Map<string, Member>();
				for (const [i, { weight, zone, ...fields }] of all.entries()) {
					ring.add(`m${i}`, weight);
					known.set(`m${i}`, testMember(`m${i}`, { ...fields, tags: { zone } }));
				}
				const isAlive = ({ state }: Member): boolean => state === 'alive';
				const router = { name: 'self', member: (name: string) => known.get(name), isMember: () => true };
				const events = { last: 0, after: () => ({ events: [], missed: false }) };
				const placement = placementOf(
					{ ring, events, members: [...known.values()], member: router.member },
					{},
					spread,
				);
				responsible(router, placement, `before ${key}`, wanted);
				const line = responsible(router, placement, key, wanted);
				const owners = placement.ring.owners(key, all.length).map((name) => known.get(name)!);
				const rank = (each: Member): number => (isAlive(each) ? Number(each.degraded ?? 0) : 2);
				const expected = owners.toSorted((a, b) => rank(a) - rank(b));
				expect(line).toEqual(expected.slice(0, wanted));
			}),
		);
	},
);
