// The mesh on real loopback sockets and in memory: views, tags, leaves, crashes, restarts and seeds.

import { describe, expect, it } from 'vitest';
import type { Mesh, MeshOptions } from '../../src/mesh/index.ts';
import { MemoryNetwork } from '../../src/net/index.ts';
import { agree, at, log, start, states } from '../support/mesh.ts';
import { until } from '../support/until.ts';

const KEYS = Array.from({ length: 200 }, (_, i) => `key-${i}`);

const network = new MemoryNetwork();
const WAYS: readonly (readonly [string, () => MeshOptions])[] = [
	['UDP and TCP', () => ({})],
	['UDP alone', () => ({ streams: false })],
	['an in-memory transport', () => ({ transport: network.transport({ host: '127.0.0.1', port: 0 }) })],
	['label and encryption', () => ({ label: 'blue', keys: [new Uint8Array(32).fill(7)] })],
	['Serf compatibility', () => ({ compat: 'serf' })],
];

describe.each(WAYS)('a mesh with %s', (_, way) => {
	it('converges when nodes join through different members', async () => {
		const a = await start('a', way());
		const b = await start('b', { ...way(), seeds: [at(a)] });
		await agree([a, b], 'a b');
		const c = await start('c', { ...way(), seeds: [at(b)] });
		await agree([a, b, c], 'a b c');
		for (const key of KEYS) {
			expect(b.ring.owners(key, 3)).toEqual(a.ring.owners(key, 3));
			expect(c.ring.owners(key, 3)).toEqual(a.ring.owners(key, 3));
		}
		expect(c.member('a')).toMatchObject({ address: a.address, state: 'alive', own: true });
	});

	it('propagates tags to all members', async () => {
		const a = await start('a', { ...way(), tags: { role: 'first' } });
		const b = await start('b', { ...way(), seeds: [at(a)], weight: 3, grpcAddress: '0.0.0.0:3001' });
		const c = await start('c', { ...way(), seeds: [at(a)] });
		await agree([a, b, c], 'a b c');
		expect(c.member('a')?.tags).toMatchObject({ role: 'first' });
		expect(a.member('b')?.tags).toMatchObject({ w: '3', grpc: '127.0.0.1:3001' });
		expect(a.ring.shares().map((share) => share.weight)).toEqual([1, 3, 1]);
		const updates: string[] = [];
		c.on('update', (now, before) => updates.push(`${before.tags.role} ${now.tags.role}`));
		await a.setTags({ role: 'second' });
		expect(a.self.tags).toMatchObject({ role: 'second' });
		await until('the tags are everywhere', () => [b, c].every((mesh) => mesh.member('a')?.tags.role === 'second'));
		expect(updates).toEqual(['first second']);
		// setTags() keeps the reserved tags.
		await b.setTags({ zone: 'z' });
		await until('zone', () => a.member('b')?.tags.zone === 'z');
		expect(a.member('b')?.tags).toMatchObject({ w: '3', grpc: '127.0.0.1:3001', zone: 'z' });
		await agree([a, b, c], 'a b c');
		for (const weight of [0, 1]) {
			await b.setTags({ zone: 'z', w: String(weight) });
			await agree([a, b, c], 'a b c');
			expect(c.ring.shares().map((share) => share.weight)).toEqual([1, weight, 1]);
		}
	});

	it('lets a member leave at once, without a suspicion', async () => {
		const a = await start('a', way());
		const b = await start('b', { ...way(), seeds: [at(a)] });
		const c = await start('c', { ...way(), seeds: [at(a)] });
		await agree([a, b, c], 'a b c');
		const events = log(a);
		const leaveResult = await c.leave();
		expect(leaveResult).toMatchObject({ told: 2, of: 2 });
		await agree([a, b], 'a b');
		expect(states(events, 'c')).toEqual(['alive>left']);
		expect(a.member('c')?.state).toBe('left');
		expect(await c.leave()).toBe(leaveResult);
	});

	it('marks a crashed member suspect and then dead on all other nodes', async () => {
		const a = await start('a', way());
		const b = await start('b', { ...way(), seeds: [at(a)] });
		const c = await start('c', { ...way(), seeds: [at(a)] });
		await agree([a, b, c], 'a b c');
		const events = log(a);
		const why: string[] = [];
		a.on('dead', (member, reason) => why.push(`${member.name}: ${reason.text}`));
		await c.close();
		await until('a suspects c', () => a.member('c')?.state === 'suspect');
		expect(a.status.deadAt('c')).toBeGreaterThan(a.status.now());
		expect(a.ring.has('c')).toBe(true);
		await agree([a, b], 'a b');
		expect(states(events, 'c')).toEqual(['alive>suspect', 'suspect>dead']);
		expect(why).toHaveLength(1);
		expect(a.ring.has('c')).toBe(false);
		expect(a.members.every((member) => member.state === 'alive')).toBe(true);
	});
});

describe('a member that restarts under the same name is readmitted', () => {
	async function pairThenCrash(): Promise<{ a: Mesh; b: Mesh; port: number }> {
		const a = await start('a');
		const b = await start('b', { seeds: [at(a)] });
		await agree([a, b], 'a b');
		const { port } = b.address;
		await b.close();
		return { a, b, port };
	}

	it('at the same port with new tags, before its crash is detected, and emits restart', async () => {
		const { a, port } = await pairThenCrash();
		const restarts: string[] = [];
		a.on('restart', ({ name }) => restarts.push(name));
		const again = await start('b', { port, seeds: [at(a)], tags: { run: 'second' } });
		await until('the new instance is seen', () => a.member('b')?.tags.run === 'second');
		await agree([a, again], 'a b');
		await until('the restart event', () => restarts.length > 0);
		expect(restarts).toEqual(['b']);
	});
});

describe('seeds', () => {
	it('may be host names, and may start later', async () => {
		const probe = await start('probe');
		const { port } = probe.address;
		await probe.close();
		const b = await start('b', { seeds: [`localhost:${port}`, 'no-such-host.invalid:7946'] });
		expect(b.discovery).toMatchObject([{ provider: 'static' }]);
		const a = await start('a', { port });
		await agree([a, b], 'a b');
		await until(
			'the bad name is reported',
			() => b.discovery[0]?.problem?.text.includes('no-such-host.invalid') === true,
		);
	});

	it('may be the node itself', async () => {
		const probe = await start('probe');
		const { port } = probe.address;
		await probe.close();
		const seeds = [`127.0.0.1:${port}`];
		const a = await start('a', { port, seeds });
		const b = await start('b', { seeds });
		await agree([a, b], 'a b');
	});
});
