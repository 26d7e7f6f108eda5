// The cache of docs/services/state.md in simulated time: keys are changed while their owner is away.

import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { buildRecipe } from '../support/recipes.ts';

interface Table {
	get(key: string): Promise<string>;
	set(key: string, value: string): Promise<void>;
}

const KEYS = Array.from({ length: 300 }, (_, i) => `user:${i}`);
const TTL_MS = 60_000;

let createCache: (mesh: Mesh, table: Table, ttlMs: number, maxKeys?: number) => Table;
beforeAll(async () => {
	({ createCache } = await import(pathToFileURL(await buildRecipe('examples/recipes/routed-cache.ts')).href));
});

/** Three members that have cached the value `old` for every key. */
async function startService(cluster: TestCluster) {
	const rows = new Map(KEYS.map((key) => [key, 'old']));
	const get = vi.fn(async (key: string) => rows.get(key)!);
	const table: Table = { get, set: async (key, value) => void rows.set(key, value) };
	const caches = new Map<string, Table>();
	for (const name of ['a', 'b', 'c'])
		await cluster.start({ name }, (mesh) => caches.set(name, createCache(mesh, table, TTL_MS)));
	await Promise.all(cluster.nodes.map((mesh) => mesh.ready({ members: 3 })));
	await cluster.sleep(2_000);
	async function staleKeys(reader: string): Promise<string[]> {
		const values = await Promise.all(KEYS.map((key) => caches.get(reader)!.get(key)));
		return KEYS.filter((key, at) => values[at] !== rows.get(key));
	}
	await staleKeys('a');
	return { rows, loads: get.mock.calls, cache: caches.get('a')!, staleKeys };
}

/** Pauses `c`, and changes all keys through `a` as soon as its `route` avoids `c`. */
async function changeDuringPause(cluster: TestCluster, cache: Table, pauseMs: number): Promise<void> {
	const resumeAt = cluster.now + pauseMs;
	cluster.pause('c');
	await cluster.until(() => cluster.node('a').member('c')?.state === 'suspect', { timeoutMs: pauseMs });
	const writes = Promise.all(KEYS.map((key) => cache.set(key, 'new')));
	await cluster.sleep(resumeAt - cluster.now);
	cluster.resume('c');
	await writes;
	await cluster.until(() => cluster.nodes.every((mesh) => mesh.member('c')?.state === 'alive'));
}

describe('a cache on route', () => {
	it('loads each key once, whichever member reads it', () =>
		runCluster({}, async (cluster) => {
			const { loads, staleKeys } = await startService(cluster);
			await staleKeys('b');
			expect(loads).toHaveLength(KEYS.length);
		}));

	it('drops the oldest key at its size limit', () =>
		runCluster({}, async (cluster) => {
			const get = vi.fn(async (key: string) => key);
			const cache = createCache(await cluster.start({ name: 'a' }), { get, set: vi.fn() }, TTL_MS, 2);
			for (const key of 'xyzyx') await cache.get(key);
			expect(get.mock.calls.join('')).toBe('xyzx');
		}));

	it.each([1_000, 15_000])('has no stale key after its owner has paused for %i ms', (pauseMs) =>
		runCluster({}, async (cluster) => {
			const { cache, staleKeys } = await startService(cluster);
			await changeDuringPause(cluster, cache, pauseMs);
			expect(await staleKeys('b')).toEqual([]);
		}),
	);

	it('has no stale key 100 ms after its owner has returned from the dead', () =>
		runCluster({}, async (cluster) => {
			const { cache, staleKeys } = await startService(cluster);
			cluster.pause('c');
			await cluster.until(() => cluster.node('a').member('c')?.state === 'dead');
			await Promise.all(KEYS.map((key) => cache.set(key, 'new')));
			cluster.resume('c');
			await cluster.sleep(100);
			expect(cluster.node('b').member('c')?.state).toBe('alive');
			expect(await staleKeys('b')).toEqual([]);
		}));

	it('would keep all keys of the paused owner if evictions followed route', () =>
		runCluster({}, async (cluster) => {
			const { cache, staleKeys } = await startService(cluster);
			const a = cluster.node('a');
			vi.spyOn(a, 'publish').mockImplementation((topic, key) => a.send(a.route(String(key))[0], topic, key));
			await changeDuringPause(cluster, cache, 1_000);
			const owned = KEYS.filter((key) => a.ring.owner(key) === 'c');
			expect(owned.length).toBeGreaterThan(50);
			expect(await staleKeys('b')).toEqual(owned);
		}));

	it('loads a key again after its TTL', () =>
		runCluster({}, async (cluster) => {
			const { rows, staleKeys } = await startService(cluster);
			rows.set('user:1', 'changed by another program');
			expect(await staleKeys('b')).toEqual(['user:1']);
			vi.setSystemTime(Date.now() + TTL_MS);
			onTestFinished(() => void vi.useRealTimers());
			expect(await staleKeys('b')).toEqual([]);
		}));
});
