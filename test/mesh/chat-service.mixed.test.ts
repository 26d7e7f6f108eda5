// The cache and the rooms of the chat service, in simulated time.

import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { createCache, type Table } from '../../examples/chat/src/cache.ts';
import { createAdapter } from '../../src/socket-io/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { read } from '../support/manual.ts';
import { converged } from '../support/simulated.ts';
import { slowIt } from '../support/slow.ts';
import { bindMemoryEngine, connectInMemory } from '../support/socket-io/memory-client.ts';
import { createServer } from '../support/socket-io/packages.ts';

const NAMES = ['a', 'b', 'c'];
const NO_TTL = Number.POSITIVE_INFINITY;

/** Starts three nodes, each with a part. The example is typed against the built package, whose types are distinct. */
async function startWith<T>(cluster: TestCluster, create: (mesh: never) => T): Promise<[T, T, T]> {
	const parts: T[] = [];
	for (const name of NAMES) parts.push(create((await cluster.start({ name })) as never));
	await Promise.all(cluster.nodes.map((node) => node.ready({ members: NAMES.length })));
	return parts as [T, T, T];
}

describe.each([1, 2, 3])('with seed %i', (seed) => {
	/** A read returns the value from its start, `delayMs` later. */
	function slowTable(cluster: TestCluster, delayMs = 100): Table & { reads: number } {
		let stored = 'old';
		return {
			reads: 0,
			async get() {
				const value = stored;
				this.reads++;
				await cluster.sleep(delayMs);
				return value;
			},
			async set(_, value) {
				stored = value;
			},
		};
	}

	it('a write evicts the key everywhere, also if a read is in flight', () =>
		runCluster({ seed }, async (cluster) => {
			const table = slowTable(cluster);
			const [a, b, c] = await startWith(cluster, (mesh) => createCache(mesh, table, NO_TTL, () => cluster.now));
			expect([await b.get('key'), await b.get('key'), table.reads]).toEqual(['old', 'old', 1]);
			const inFlight = c.get('key');
			await a.set('key', 'new');
			expect(await inFlight).toBe('old');
			expect(await Promise.all([a, b, c].map((cache) => cache.get('key')))).toEqual(['new', 'new', 'new']);
		}));

	const FAULTS = {
		partition: (cluster: TestCluster) => cluster.partition(['a', 'b'], 'c'),
		'one-way partition': (cluster: TestCluster) => cluster.partition(['a', 'b'], 'c', { oneWay: true }),
		pause(cluster: TestCluster) {
			cluster.pause('c');
			return () => cluster.resume('c');
		},
	};

	it.each(Object.entries(FAULTS))('no read is stale after a %s, even without a TTL', (_, start) =>
		runCluster({ seed }, async (cluster) => {
			const table = slowTable(cluster);
			const [a, , c] = await startWith(cluster, (mesh) => createCache(mesh, table, NO_TTL, () => cluster.now));
			const end = start(cluster);
			await cluster.sleep(10_000);
			expect(await c.get('key')).toBe('old');
			await a.set('key', 'new');
			end();
			await converged(cluster);
			await cluster.sleep(1_000);
			expect(await c.get('key')).toBe('new');
		}),
	);

	it.each(['kill', 'restart'] as const)('no read is stale after a %s between a write and its eviction', (fault) =>
		runCluster({ seed }, async (cluster) => {
			const table = slowTable(cluster);
			const [, , c] = await startWith(cluster, (mesh) => createCache(mesh, table, NO_TTL, () => cluster.now));
			await cluster.sleep(3_000);
			await c.get('key');
			await table.set('key', 'new');
			await cluster[fault]('a');
			await cluster.sleep(2_000);
			expect(await c.get('key')).toBe('new');
		}),
	);

	it('a read that is in flight at a missed event is not cached', () =>
		runCluster({ seed }, async (cluster) => {
			const table = slowTable(cluster, 3_000);
			const [, , c] = await startWith(cluster, (mesh) => createCache(mesh, table, NO_TTL, () => cluster.now));
			await cluster.sleep(3_000);
			const inFlight = c.get('key');
			await table.set('key', 'new');
			cluster.kill('a');
			expect([await inFlight, await c.get('key')]).toEqual(['old', 'new']);
		}));

	it('a member that is still cut off is stale until the TTL ends', () =>
		runCluster({ seed }, async (cluster) => {
			const table = slowTable(cluster);
			const [a, , c] = await startWith(cluster, (mesh) => createCache(mesh, table, 5_000, () => cluster.now));
			cluster.partition(['a', 'b'], 'c');
			await cluster.until(() => cluster.node('c').members.length + cluster.node('a').members.length === 3);
			await cluster.sleep(2_000);
			await c.get('key');
			await a.set('key', 'new');
			await cluster.sleep(2_500);
			expect(await c.get('key')).toBe('old');
			await cluster.sleep(2_500);
			expect(await c.get('key')).toBe('new');
		}));
});

it('a write that fails after it has changed the table evicts the key', () =>
	runCluster({}, async (cluster) => {
		let stored = 'old';
		async function set(_: string, value: string): Promise<void> {
			stored = value;
			throw new Error('timeout');
		}
		const table = { get: async () => stored, set };
		const [a, b] = await startWith(cluster, (mesh) => createCache(mesh, table, NO_TTL, () => cluster.now));
		await b.get('key');
		await expect(a.set('key', 'new')).rejects.toThrow('timeout');
		expect(await b.get('key')).toBe('new');
	}));

it('a paused member delays a write by a second, and evicts the key when it continues', () =>
	runCluster({}, async (cluster) => {
		let stored = 'old';
		async function set(_: string, value: string): Promise<void> {
			stored = value;
		}
		const table = { get: async () => stored, set };
		const [a, , c] = await startWith(cluster, (mesh) => createCache(mesh, table, NO_TTL, () => cluster.now));
		await a.set('key', 'old');
		await c.get('key');
		expect([c.has('key'), c.has('other')]).toEqual([true, false]);
		cluster.pause('c');
		const before = cluster.now;
		await a.set('key', 'new');
		expect(cluster.now - before).toBeCloseTo(1_000, -2);
		cluster.resume('c');
		await cluster.sleep(1_000);
		expect([c.has('key'), await c.get('key')]).toEqual([false, 'new']);
	}));

describe('who is online', async () => {
	/** Not a literal, because the types that the file imports may not be installed. */
	const CHAT = '../../examples/chat/src/chat.ts';
	const { serveChat } = await import(CHAT);

	/** Starts three servers. `enter` connects a client, and returns a function for its latest list. */
	async function startRooms(cluster: TestCluster) {
		const errors: unknown[] = [];
		const servers = await startWith(cluster, (mesh) => {
			const io = createServer({ adapter: createAdapter(mesh) });
			bindMemoryEngine(io);
			serveChat(io, mesh, {}, (error: unknown) => errors.push(error));
			return io;
		});
		let clients = 0;
		function enter(server: 0 | 1 | 2, user: unknown, room = 'lobby'): () => unknown {
			const events = connectInMemory(servers[server], `client-${++clients}`, { user, room });
			return () => events.findLast(([name]) => name === 'online')?.[1];
		}
		return { enter, errors };
	}

	it.each([1, 2, 3])('the users of a killed server are offline everywhere within a second, with seed %i', (seed) =>
		runCluster({ seed }, async (cluster) => {
			const { enter } = await startRooms(cluster);
			const [ada, bob, eve] = [enter(0, 'ada'), enter(1, 'bob'), enter(1, 'eve', 'attic')];
			for (const user of ['bob', 'cy']) enter(2, user);
			await cluster.sleep(3_000);
			expect([ada(), bob(), eve()]).toEqual([['ada', 'bob', 'cy'], ['ada', 'bob', 'cy'], ['eve']]);
			cluster.kill('c');
			await cluster.sleep(1_000);
			expect([ada(), bob()]).toEqual([
				['ada', 'bob'],
				['ada', 'bob'],
			]);
		}),
	);

	slowIt('a client with an invalid name, or for which the registry has no space, is rejected', () =>
		runCluster({}, async (cluster) => {
			const { enter, errors } = await startRooms(cluster);
			const invalid = [7, '', 'x'.repeat(65)].map((user) => enter(0, user));
			const registry = cluster.node('b').registry('online');
			for (let bytes = 2 ** 20; bytes >= 1; bytes /= 2)
				await Promise.resolve()
					.then(() => registry.add('full', 'x'.repeat(bytes)))
					.catch(() => undefined);
			const [ada, bob] = [enter(0, 'ada'), enter(1, 'b'.repeat(64))];
			await cluster.sleep(1_000);
			expect([ada(), bob(), ...invalid.map((list) => list())]).toEqual([['ada'], ...Array(4).fill(undefined)]);
			expect(errors).toEqual([expect.objectContaining({ code: 'MESH_REGISTRY_FULL' })]);
		}),
	);
});

it('a failed read is not cached', () =>
	runCluster({}, async (cluster) => {
		const results = [() => Promise.reject(new Error('no database')), () => Promise.resolve('value')];
		const table = { get: () => results.shift()!(), set: async () => {} };
		const cache = createCache((await cluster.start({ name: 'a' })) as never, table, NO_TTL, () => cluster.now);
		await expect(cache.get('key')).rejects.toThrow('no database');
		expect(await cache.get('key')).toBe('value');
	}));

it('the service has at most 250 lines without its page and the demonstration that starts it', () => {
	const files = readdirSync(new URL('../../examples/chat/src', import.meta.url)).filter(
		(file) => !/^(demo|\.)/.test(file),
	);
	expect(files.flatMap((file) => read(`examples/chat/src/${file}`).match(/\n/g)).length).toBeLessThanOrEqual(250);
});
