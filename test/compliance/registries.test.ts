// Registries on real sockets and the real clock.

import { expect, it } from 'vitest';
import { at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

const OPTIONS = { suspicionTimeoutMs: 30_000 };
const COUNT = 10_000;

it('lists a large registry on a joining node, orders changes with messages, and forgets a member that leaves', async () => {
	const a = await start('a', OPTIONS);
	const owner = a.registry<number>('online');
	const entries = Array.from({ length: COUNT }, (_, i) => owner.add(`user:${i}`, i));
	const b = await start('b', { ...OPTIONS, seeds: [at(a)] });
	const reader = b.registry<number>('online');
	let reported = 0;
	reader.on('change', ({ added, removed }) => {
		reported += added.length - removed.length;
	});
	await b.ready({ members: 2 });
	await until('both are in sync', () => reported === COUNT && owner.unsynced.length === 0, 20_000);
	expect(reader.get('user:7')).toEqual(owner.get('user:7'));

	const seen: (number | undefined)[] = [];
	b.subscribe('changed', (message) => seen.push(reader.get(message.text())[0]?.value));
	for (let i = 0; i < 100; i++) {
		entries[i]!.update(-1 - i);
		void a.publish('changed', `user:${i}`);
	}
	await until('all messages have arrived', () => seen.length === 100);
	expect(seen).toEqual(seen.map((_, i) => -1 - i));

	const keysAtLeave = new Promise((resolve) => b.on('leave', () => resolve(reader.keys())));
	await a.leave();
	expect(await keysAtLeave).toEqual([]);
	await until('all removals are reported', () => reported === 0);
}, 60_000);

it('returns to the event loop between slow listener calls, and keeps their order', async () => {
	const registry = (await start('a', OPTIONS)).registry('online');
	const keys = Array.from({ length: 50 }, (_, i) => `${i}`);
	const reported: string[] = [];
	registry.on('change', ({ key }) => {
		for (const end = performance.now() + 1; performance.now() < end;);
		reported.push(key);
	});
	for (const key of keys) registry.add(key);
	await new Promise(setImmediate);
	expect(reported.length).toBeLessThan(keys.length / 2);
	await until('all changes are reported', () => reported.length === keys.length);
	expect(reported).toEqual(keys);
});
