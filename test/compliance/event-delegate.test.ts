// The EventDelegate of a node on real sockets.

import { expect, it } from 'vitest';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

it('reports tag and address changes to the delegate, and updates the ring weight', async () => {
	const updates: string[] = [];
	const a = await start('a', {
		events: { notifyUpdate: ({ name, tags, address }) => updates.push(`${name} ${tags.role} ${address.port}`) },
	});
	const first = await start('b', { seeds: [at(a)], tags: { role: 'one' } });
	await agree([a, first], 'a b');
	await first.setTags({ role: 'two' });
	await until('the tags', () => updates.includes(`b two ${first.address.port}`));
	await first.close();
	const second = await start('b', { seeds: [at(a)], tags: { role: 'two' }, weight: 5 });
	await until('the address', () => updates.includes(`b two ${second.address.port}`));
	await agree([a, second], 'a b');
	expect(a.ring.shares().map(({ member, weight }) => [member, weight])).toEqual([
		['a', 1],
		['b', 5],
	]);
});
