// The store for express-rate-limit on simulated nodes. test/interop compares it with Redis under the real library.

import { afterEach, expect, it, vi } from 'vitest';
import { startNodes } from '../../../test/support/simulated.ts';
import type { Mesh } from '../../mesh/index.ts';
import { runCluster } from '../../testing/index.ts';
import { createExpressStore } from './express.ts';

afterEach(() => void vi.restoreAllMocks());

function storeOf(mesh: Mesh, windowMs: unknown = 60_000, name = 'login'): ReturnType<typeof createExpressStore> {
	const store = createExpressStore(mesh, name);
	store.init({ windowMs: windowMs as number });
	return store;
}

it('reports the hits and the end of the window, and starts again after it', () =>
	runCluster({}, async (cluster) => {
		vi.spyOn(Date, 'now').mockImplementation(() => cluster.now);
		const store = storeOf(...(await startNodes(cluster, ['a'])));
		const { totalHits, resetTime } = await store.increment('ada');
		expect([totalHits, resetTime]).toEqual([1, new Date(cluster.now + 60_000)]);
		await cluster.sleep(59_000);
		expect((await store.increment('ada')).totalHits).toBe(2);
		expect((await store.get('ada'))?.resetTime.getTime()).toBeCloseTo(resetTime.getTime(), -1);
		await cluster.sleep(1_001);
		expect(await store.get('ada')).toBeUndefined();
		expect((await store.increment('ada')).totalHits).toBe(1);
	}));

it('increments, decrements and resets one count from all nodes', () =>
	runCluster({}, async (cluster) => {
		const nodes = await startNodes(cluster, ['a', 'b', 'c']);
		const [a, b, c] = [storeOf(nodes[0]), storeOf(nodes[1]), storeOf(nodes[2])];
		await cluster.sleep(1_000);
		for (const store of [a, b, c]) await store.increment('ada');
		await a.decrement('ada');
		expect((await b.get('ada'))?.totalHits).toBe(2);
		await c.resetKey('ada');
		expect(await a.get('ada')).toBeUndefined();
	}));

it('gives no credit for a decrement without a hit', () =>
	runCluster({}, async (cluster) => {
		const store = storeOf(...(await startNodes(cluster, ['a'])));
		await store.decrement('ada');
		expect(await store.get('ada')).toBeUndefined();
		await store.increment('ada');
		await store.decrement('ada');
		await store.decrement('ada');
		expect((await store.get('ada'))?.totalHits).toBe(0);
		expect((await store.increment('ada')).totalHits).toBe(1);
	}));

it('shares its counts and its prefix only with stores of the same name and window', () =>
	runCluster({}, async (cluster) => {
		const [mesh] = await startNodes(cluster, ['a']);
		const first = storeOf(mesh);
		await first.increment('ada');
		const others = [storeOf(mesh), storeOf(mesh, 1_000), storeOf(mesh, 60_000, 'search')];
		const hits = await Promise.all(others.map((store) => store.increment('ada')));
		expect(hits.map(({ totalHits }) => totalHits)).toEqual([2, 1, 1]);
		expect(others.map(({ prefix }) => prefix === first.prefix)).toEqual([true, false, false]);
	}));

it('rejects a second limiter with another window, and keeps the first', () =>
	runCluster({}, async (cluster) => {
		const store = storeOf(...(await startNodes(cluster, ['a'])));
		await store.increment('ada');
		store.init({ windowMs: 60_000 });
		expect(() => store.init({ windowMs: 1_000 })).toThrow(
			'the store "login" has a window of 60000 ms, not 1000 ms; call createExpressStore for each limiter',
		);
		expect((await store.increment('ada')).totalHits).toBe(2);
	}));

it('rejects each call with the reason if it has no valid window', () =>
	runCluster({}, async (cluster) => {
		const [mesh] = await startNodes(cluster, ['a']);
		const store = createExpressStore(mesh, 'login');
		await expect(store.increment('ada')).rejects.toThrow('the store "login" is not in use; pass it to rateLimit()');
		const message = 'windowMs of the limiter "login": 0 is not a number of milliseconds of at least 1';
		expect(() => store.init({ windowMs: 0 })).toThrow(message);
		for (const call of [store.increment, store.decrement, store.get, store.resetKey])
			await expect(call('ada')).rejects.toThrow(message);
	}));

it('returns a valid date for an endless window', () =>
	runCluster({}, async (cluster) => {
		const [mesh] = await startNodes(cluster, ['a']);
		const { resetTime } = await storeOf(mesh, Number.POSITIVE_INFINITY).increment('ada');
		expect(resetTime.getTime()).toBeGreaterThan(Date.now());
	}));
