// The EventDelegate of a running node: order of callbacks, re-entrancy and updates.

import { expect, it } from 'vitest';
import type { EventDelegate, Mesh } from '../../src/mesh/index.ts';
import { MemoryNetwork } from '../../src/net/index.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

it('reports joins, updates and leaves in order, after the view has been updated', async () => {
	const network = new MemoryNetwork();
	const inMemory = (): { transport: ReturnType<MemoryNetwork['transport']> } => ({
		transport: network.transport({ host: '127.0.0.1', port: 0 }),
	});
	const calls: string[] = [];
	const record = (what: string): NonNullable<EventDelegate['notifyJoin']> => {
		return ({ name, state }) => calls.push(`${what} ${name}: ${state}, ${mesh?.member(name)?.state}`);
	};
	let mesh: Mesh | undefined;
	const a = await start('a', {
		...inMemory(),
		events: { notifyJoin: record('join'), notifyLeave: record('leave'), notifyUpdate: record('update') },
	});
	mesh = a;
	calls.length = 0;
	for (let round = 0; round < 3; round++) {
		const b = await start('b', { ...inMemory(), seeds: [at(a)] });
		await agree([a, b], 'a b');
		await b.setTags({ round: String(round) });
		await until('the tag', () => a.member('b')?.tags.round === String(round));
		await b.leave();
		await until('the leave', () => a.member('b')?.state === 'left');
	}
	const transitions = calls.filter((line) => !line.startsWith('update'));
	expect(transitions).toEqual([1, 2, 3].flatMap(() => ['join b: alive, alive', 'leave b: left, left']));
	const updates = calls
		.map((line, i) => ({ line, before: calls[i - 1] }))
		.filter(({ line }) => line.startsWith('update'));
	expect(updates.length).toBeGreaterThanOrEqual(3);
	for (const { before } of updates) expect(before).not.toBe('leave b: left, left');
});

it('a delegate can read and change the mesh from a callback', async () => {
	const network = new MemoryNetwork();
	const done: Promise<unknown>[] = [];
	let mesh: Mesh | undefined;
	const readMesh = (): void => {
		if (!mesh) return;
		const found = mesh.members.find(({ address }) => address.port === mesh?.address.port);
		expect(found).toEqual(mesh.self);
		expect(mesh.ring.owner('key')).toBeDefined();
		expect(mesh.status.members).toContainEqual(mesh.self);
	};
	const a = await start('a', {
		transport: network.transport({ host: '127.0.0.1', port: 0 }),
		events: {
			notifyJoin({ name }) {
				readMesh();
				if (mesh && name !== 'a')
					done.push(
						mesh.setTags({ greets: name }),
						mesh.join([at(mesh)]).catch(() => 'own address'),
					);
			},
			notifyUpdate: readMesh,
			notifyLeave: readMesh,
		},
	});
	mesh = a;
	const b = await start('b', { transport: network.transport({ host: '127.0.0.1', port: 0 }), seeds: [at(a)] });
	await until('the tag that was set within a call', () => b.member('a')?.tags.greets === 'b');
	expect(await Promise.all(done)).toEqual([undefined, 'own address']);
	await b.leave();
	await until('the leave', () => a.member('b')?.state === 'left');
});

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
