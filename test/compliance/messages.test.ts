// Messages between running nodes: publish, request and query over real sockets.

import { expect, it } from 'vitest';
import type { Mesh, Message } from '../../src/mesh/index.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

async function cluster(count: number, options: Parameters<typeof start>[1] = {}): Promise<[Mesh, ...Mesh[]]> {
	const first = await start('n0', options);
	const rest = Array.from({ length: count - 1 }, (_, i) => start(`n${i + 1}`, { seeds: [at(first)], ...options }));
	const meshes: [Mesh, ...Mesh[]] = [first, ...(await Promise.all(rest))];
	await agree(meshes, meshes.map(({ name }) => name).join(' '));
	return meshes;
}

it('a published message reaches every member, including the sender', async () => {
	const meshes = await cluster(4, { keys: [new Uint8Array(32).fill(3)], label: 'messages' });
	const received: string[] = [];
	for (const mesh of meshes) {
		mesh.subscribe('evict', (message) => received.push(`${mesh.name} from ${message.from}: ${message.text()}`));
	}
	expect(await meshes[1]!.publish('evict', 'user:42')).toEqual({ told: 3, of: 3 });
	expect(received.sort()).toEqual(meshes.map(({ name }) => `${name} from n1: user:42`));
});

it("a request returns the small or large response of the recipient's handler", async () => {
	const [a, b] = (await cluster(2)) as [Mesh, Mesh];
	b.handle('repeat', (message) => message.text().repeat(1_000));
	expect((await a.request(b.self, 'repeat', 'x')).text()).toHaveLength(1_000);
	expect((await a.request('n1', 'repeat', 'x'.repeat(1_000))).text()).toHaveLength(1_000_000);
	const failure = { code: 'MESH_HANDLER_FAILED', message: expect.stringContaining('1048576') };
	await expect(a.request('n1', 'repeat', 'x'.repeat(1_100))).rejects.toMatchObject(failure);
	await expect(a.request('n1', 'other')).rejects.toMatchObject({ code: 'MESH_NO_HANDLER' });
});

it('a query returns a result for each member', async () => {
	const meshes = await cluster(4);
	for (const mesh of meshes.slice(0, 3)) mesh.handle('name', () => mesh.name);
	const results = await meshes[3]!.query('name');
	expect(results.map((each) => (each.status === 'fulfilled' ? each.value.text() : each.reason.code))).toEqual([
		'n0',
		'n1',
		'n2',
		'MESH_NO_HANDLER',
	]);
	const [one] = await meshes[3]!.query('name', undefined, { to: ['n1'] });
	expect(one).toMatchObject({ from: 'n1', status: 'fulfilled' });
});

it('a request fails when the recipient dies or this node closes', async () => {
	const [a, b] = (await cluster(2)) as [Mesh, Mesh];
	b.handle('never', () => new Promise(() => undefined));
	const toTheDead = a.request('n1', 'never', undefined, { timeoutMs: 60_000 });
	await b.close();
	await expect(toTheDead).rejects.toMatchObject({ code: 'MESH_NO_ANSWER' });
	a.handle('never', () => new Promise(() => undefined));
	const toItself = a.request('n0', 'never', undefined, { timeoutMs: 60_000 });
	await a.close();
	await expect(toItself).rejects.toMatchObject({ code: 'MESH_STOPPED' });
	await expect(a.request('n0', 'never')).rejects.toMatchObject({ code: 'MESH_STOPPED' });
	expect(await a.publish('late')).toEqual({ told: 0, of: 0 });
});

it('a member with slow subscribers defers messages and rejects requests as busy', async () => {
	const [a, b] = (await cluster(2)) as [Mesh, Mesh];
	let finish = (): void => undefined;
	const slow = new Promise<void>((resolve) => {
		finish = resolve;
	});
	const received: Message[] = [];
	b.subscribe('work', (message) => {
		received.push(message);
		return slow;
	});
	b.handle('ask', () => 1);
	await Promise.all(Array.from({ length: 1_024 }, () => a.publish('work')));
	const late = a.publish('work', 'late');
	await expect(a.request('n1', 'ask')).rejects.toMatchObject({ code: 'MESH_BUSY' });
	expect(received).toHaveLength(1_024);
	finish();
	expect(await late).toEqual({ told: 1, of: 1 });
	await until('the last one is received', () => received.length === 1_025);
	expect((await a.request('n1', 'ask')).json()).toBe(1);
});

it('a large message needs streams', async () => {
	const [a] = await cluster(2, { streams: false });
	await expect(a.publish('t', 'x'.repeat(1_400))).rejects.toThrow(/^data of 1400 bytes does not fit a packet/);
	expect(await a.publish('t', 'x'.repeat(1_000))).toEqual({ told: 1, of: 1 });
});

it('members without the message extension are skipped by publish() and fail request()', async () => {
	const a = await start('a');
	const b = await start('b', { seeds: [at(a)], extensions: false });
	await until('both see two', () => a.members.length === 2 && b.members.length === 2);
	expect(await a.publish('t')).toEqual({ told: 0, of: 0 });
	await expect(a.request('b', 't')).rejects.toMatchObject({ code: 'MESH_NO_HANDLER' });
});
