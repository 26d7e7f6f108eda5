// Properties of routing: a key is routed to its ring owners, with degraded members and then suspects last.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { createHashRing } from '../../src/ring/index.ts';
import { responsible } from '../../src/ring/routing.ts';
import type { Member } from '../../src/swim/index.ts';
import { testMember } from '../support/status-source.ts';

const member = fc.record({
	weight: fc.integer({ min: 0, max: 3 }),
	state: fc.constantFrom('alive', 'suspect'),
	degraded: fc.constantFrom(undefined, true),
});
const members = fc.array(member, { maxLength: 12 });
const count = fc.oneof(fc.integer({ min: 1, max: 14 }), fc.constant(Number.POSITIVE_INFINITY));

it('returns up to count owners in ring order, healthy ones first and suspects last', () => {
	fc.assert(
		fc.property(members, fc.string(), count, (all, key, wanted) => {
			const ring = createHashRing();
			const known = new Map<string, Member>();
			for (const [i, { weight, ...fields }] of all.entries()) {
				ring.add(`m${i}`, weight);
				known.set(`m${i}`, testMember(`m${i}`, fields));
			}
			const isAlive = ({ state }: Member): boolean => state === 'alive';
			const line = responsible(ring, key, wanted, (name) => known.get(name), isAlive);
			const owners = ring.owners(key, all.length).map((name) => known.get(name)!);
			const rank = (each: Member): number => (isAlive(each) ? Number(each.degraded ?? 0) : 2);
			const expected = owners.toSorted((a, b) => rank(a) - rank(b));
			expect(line).toEqual(expected.slice(0, wanted));
		}),
	);
});
