// The rate limiter and the cache of the chat service, in simulated time.

import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { createCache, type Table, TTL_MS } from '../../examples/chat/src/cache.ts';
import { createLimiter, LIMIT, type Limiter } from '../../examples/chat/src/limiter.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { read } from '../support/manual.ts';

const NAMES = ['a', 'b', 'c'];

/** Starts three nodes, each with a part. The example is typed against the built package, whose types are distinct. */
async function startWith<T>(cluster: TestCluster, create: (mesh: never) => T): Promise<[T, T, T]> {
	const parts: T[] = [];
	for (const name of NAMES) parts.push(create((await cluster.start({ name })) as never));
	await Promise.all(cluster.nodes.map((node) => node.ready({ members: NAMES.length })));
	return parts as [T, T, T];
}

describe.each([1, 2, 3])('with seed %i', (seed) => {
	async function allowedOf(limiters: readonly Limiter[]): Promise<number> {
		const verdicts = await Promise.all(limiters.flatMap((limit) => Array.from({ length: 30 }, () => limit('ada'))));
		return verdicts.filter(({ allowed }) => allowed).length;
	}

	it('all processes share the limit of a user, in each window', () =>
		runCluster({ seed }, async (cluster) => {
			let now = 0;
			const limiters = await startWith(cluster, (mesh) => createLimiter(mesh, expect.unreachable as never, () => now));
			expect([await allowedOf(limiters), await allowedOf(limiters)]).toEqual([LIMIT, 0]);
			now += 1_000;
			expect(await allowedOf(limiters)).toBe(LIMIT);
		}));

	it('each process counts for itself while the owner is silent, and then the successor counts for all', () =>
		runCluster({ seed }, async (cluster) => {
			let now = 0;
			const errors: unknown[] = [];
			const all = await startWith(cluster, (mesh) =>
				createLimiter(
					mesh,
					(error) => errors.push(error),
					() => now,
				),
			);
			const [{ name: owner }] = cluster.node('a').route('ada');
			const others = all.filter((_, i) => NAMES[i] !== owner);
			cluster.vanish(owner);
			expect(await allowedOf(others)).toBe(2 * LIMIT);
			expect(errors.splice(0)).toContainEqual(expect.objectContaining({ code: 'MESH_NO_ANSWER' }));
			now += 1_000;
			expect([await allowedOf(others), errors]).toEqual([LIMIT, []]);
		}));

	/** A read returns the value from its start, 100 ms later. */
	function slowTable(cluster: TestCluster): Table & { reads: number } {
		let stored = 'old';
		return {
			reads: 0,
			async get() {
				const value = stored;
				this.reads++;
				await cluster.sleep(100);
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
			const [a, b, c] = await startWith(cluster, (mesh) => createCache(mesh, table, () => cluster.now));
			expect([await b.get('key'), await b.get('key'), table.reads]).toEqual(['old', 'old', 1]);
			const inFlight = c.get('key');
			await a.set('key', 'new');
			expect(await inFlight).toBe('old');
			expect(await Promise.all([a, b, c].map((cache) => cache.get('key')))).toEqual(['new', 'new', 'new']);
		}));

	it('a member that has missed an eviction is stale until the TTL ends', () =>
		runCluster({ seed }, async (cluster) => {
			const table = slowTable(cluster);
			const [a, , c] = await startWith(cluster, (mesh) => createCache(mesh, table, () => cluster.now));
			cluster.partition(['a', 'b'], 'c');
			await cluster.until(() => cluster.node('a').member('c')?.state === 'dead');
			await c.get('key');
			await a.set('key', 'new');
			cluster.heal();
			await cluster.sleep(TTL_MS / 2);
			expect(await c.get('key')).toBe('old');
			await cluster.sleep(TTL_MS / 2);
			expect(await c.get('key')).toBe('new');
		}));
});

it('a failed read is not cached', () =>
	runCluster({}, async (cluster) => {
		const results = [() => Promise.reject(new Error('no database')), () => Promise.resolve('value')];
		const table = { get: () => results.shift()!(), set: async () => {} };
		const cache = createCache((await cluster.start({ name: 'a' })) as never, table, () => cluster.now);
		await expect(cache.get('key')).rejects.toThrow('no database');
		expect(await cache.get('key')).toBe('value');
	}));

it('the service has at most 250 lines without its page', () => {
	const files = readdirSync(new URL('../../examples/chat/src', import.meta.url));
	expect(files.flatMap((file) => read(`examples/chat/src/${file}`).match(/\n/g)).length).toBeLessThanOrEqual(250);
});
