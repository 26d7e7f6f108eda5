// Checks groups and spread placement against the test vectors.

import { expect, it } from 'vitest';
import { placementOf } from '../../src/ring/index.ts';
import { read } from '../support/manual.ts';
import { MemberTable } from '../support/placements.ts';

interface Vector {
	readonly name: string;
	readonly tags: Record<string, string>;
	readonly spread: string;
	readonly members: Record<string, Record<string, string>>;
	readonly keys: readonly { key: string; ringOrder: string[]; spreadOrder: string[] }[];
}

const vectors: Vector[] = JSON.parse(read('test/golden/vectors/spread.json')).placements;

it.each(vectors)('places keys as in the vector $name', ({ tags, spread, members, keys }) => {
	const table = new MemberTable();
	for (const member of Object.entries(members)) table.set(...member);
	for (const { key, ringOrder, spreadOrder } of keys) {
		for (let count = 1; count <= ringOrder.length + 1; count++) {
			expect(placementOf(table, tags).ring.owners(key, count)).toEqual(ringOrder.slice(0, count));
			expect(placementOf(table, tags, spread).ring.owners(key, count)).toEqual(spreadOrder.slice(0, count));
		}
	}
});
