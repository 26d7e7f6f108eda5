// Counters and stores that are created before their node has started.

import { expect, it } from 'vitest';
import type { Mesh } from '../mesh/index.ts';
import { runCluster } from '../testing/index.ts';
import { createCounters, createExpressStore, createFastifyStore, createThrottlerStorage } from './index.ts';

/** Each returns a function that counts a request, and resolves to the count. */
const LIMITERS: Record<string, (mesh: Promise<Mesh>, name: string) => () => Promise<number>> = {
	createCounters(mesh, name) {
		const { add } = createCounters(mesh, name);
		return async () => (await add('ada', 1, 60_000)).count;
	},
	createExpressStore(mesh, name) {
		const store = createExpressStore(mesh, name);
		store.init({ windowMs: 60_000 });
		return async () => (await store.increment('ada')).totalHits;
	},
	createFastifyStore(mesh, name) {
		const store = new (createFastifyStore(mesh, name))({});
		return () =>
			new Promise((resolve, reject) =>
				store.incr('ada', (error, result) => (result ? resolve(result.current) : reject(error)), 60_000),
			);
	},
	createThrottlerStorage(mesh, name) {
		const storage = createThrottlerStorage(mesh, name);
		return async () => (await storage.increment('ada', 60_000, 9, 0, 'default')).totalHits;
	},
};

for (const [title, create] of Object.entries(LIMITERS)) {
	it(`${title} opens its counters when the node has started, and counts earlier checks in order`, () =>
		runCluster({}, async (cluster) => {
			const starting = cluster.sleep(2_000).then(() => cluster.start({ name: 'a' }));
			const hit = create(starting, 'login');
			create(starting, 'unused');
			expect(await Promise.all([hit(), hit(), starting.then(hit)])).toEqual([1, 2, 3]);
			expect(cluster.node('a').status.rateLimits?.map(({ name }) => name)).toEqual(['login', 'unused']);
		}));

	it(`${title} rejects only its checks if there will be no node, and throws at once for an invalid name`, () =>
		runCluster({}, async (cluster) => {
			const failure = new Error('the port is taken');
			const [failed, wrong] = [create(Promise.reject(failure), 'login'), create(Promise.resolve({} as Mesh), 'login')];
			await cluster.sleep(100);
			await expect(failed()).rejects.toBe(failure);
			await expect(wrong()).rejects.toThrow(new RegExp(`^${title}: .* is not a mesh`));
			expect(() => create(new Promise(() => undefined), '')).toThrow(RangeError);
		}));
}

it('reads, moves and resets through a pending node', () =>
	runCluster({}, async (cluster) => {
		const { add, get, expire, reset } = createCounters(cluster.start({ name: 'a' }), 'login');
		const results = await Promise.all([add('k', 2, 60_000), expire('k', 500), get('k'), reset('k'), get('k')]);
		expect(results.map(({ count, leftMs }) => `${count} ${leftMs}`)).toEqual([
			'2 60000',
			'2 500',
			'2 500',
			'2 500',
			'0 0',
		]);
	}));
