// The replicated store of the examples in simulated time. LONGBOW_STORE_SEEDS sets the number of seeds.

import { describe, expect, it } from 'vitest';
import { ReplicatedStore } from '../../examples/services/store/requests.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { slowIt } from '../support/slow.ts';
import { runStoreHistory, type StoreCluster } from '../support/store-history.ts';

const SEEDS = Array.from({ length: Number(process.env.LONGBOW_STORE_SEEDS ?? 2) }, (_, i) => i + 1);
/** Fewer than the default, because each costs time in every change. */
const SHARDS = 32;
const KEYS = Array.from({ length: 100 }, (_, i) => `user:${i}`);

type Stores = StoreCluster & { of(name: string): ReplicatedStore };

function storesOn(cluster: TestCluster, streams = true, crash: 'kill' | 'vanish' = 'vanish'): Stores {
	const stores = new Map<string, ReplicatedStore>();
	const of = (name: string): ReplicatedStore => stores.get(name)!;
	return {
		of,
		async start(name) {
			if (stores.has(name)) await cluster.restart(name);
			else {
				await cluster.start({ name, streams, tags: { role: 'store', zone: name[0]! } }, (mesh, { sleep }) => {
					// The example is typed against the built package, whose classes are distinct types.
					stores.set(name, new ReplicatedStore(mesh as never, sleep, SHARDS));
					return of(name).handOver.run();
				});
			}
			await cluster.until(() => of(name).handOver.isReady);
		},
		async drain(name) {
			const deadline = new AbortController();
			await cluster.node(name).drain();
			void cluster.sleep(20_000).then(() => deadline.abort());
			await of(name).handOver.finish(deadline.signal);
			await cluster.node(name).leave();
		},
		kill: (name) => cluster[crash](name),
		put: (name, key, value) => of(name).put(key, value),
		get: (name, key) => of(name).get(key),
		shards: async (name) =>
			of(name).data.shards.map(({ replicas, entries, digest }) => ({ replicas, keys: entries.size, digest })),
		sleep: (ms) => cluster.sleep(ms),
	};
}

/** Runs a test on the members a, b and c, which have the value `old` for all `KEYS`. */
function withStores(test: (stores: Stores, cluster: TestCluster) => Promise<void>): Promise<void> {
	return runCluster({}, async (cluster) => {
		const stores = storesOn(cluster);
		for (const name of ['a', 'b', 'c']) await stores.start(name);
		await Promise.all(KEYS.map((key) => stores.put('a', key, 'old')));
		await cluster.sleep(1_000);
		await test(stores, cluster);
	});
}

describe.each(['TCP', 'UDP only'])('with %s', (transport) => {
	slowIt.each(SEEDS)('loses no acknowledged write through scaling, rollouts and crashes: seed %i', (seed) =>
		runCluster({ seed, network: { loss: seed % 2 === 0 ? 0.02 : 0 } }, (cluster) =>
			runStoreHistory(storesOn(cluster, transport === 'TCP', seed % 3 === 2 ? 'kill' : 'vanish'), seed),
		),
	);
});

it('is ready only when it has its shards', () =>
	withStores(async (stores) => {
		await stores.start('c');
		expect(stores.of('c').data.size).toBe(KEYS.length);
	}));

it('new members that find each other first do not take the store for empty', () =>
	withStores(async (stores, cluster) => {
		const started = Promise.all(['a-2', 'b-2'].map(stores.start));
		cluster.partition(['a-2', 'b-2'], ['a', 'b', 'c']);
		await cluster.sleep(100);
		await cluster.node('b-2').join(['a-2']);
		await expect(stores.get('b-2', 'user:1')).rejects.toThrow('b-2 is not ready yet');
		cluster.heal();
		await started;
		expect(await stores.get('b-2', 'user:1')).toBe('old');
	}));

it('rejects a sender with another view', () =>
	withStores(async (stores, cluster) => {
		const view = { id: stores.of('a').data.shardOf('key').id, replicas: ['a', 'b', 'd'] };
		const ask = async (topic: string, data: unknown) => (await cluster.node('a').request('b', topic, data)).json();
		expect(await ask('store.write', { view, entry: { key: 'key', value: 'value', version: 1 } })).toBe(false);
		expect(await ask('store.read', { view, key: 'key' })).toEqual({ isFilled: false });
		expect(await ask('store.digests', [view])).toEqual(['rejected']);
		expect(await ask('store.offer', [{ ...view, digest: 0 }])).toEqual(['rejected']);
	}));

it('deletes a shard only after the hand-over, so all members can be replaced at once', () =>
	withStores(async (stores, cluster) => {
		const [old, added] = [
			['a', 'b', 'c'],
			['a-2', 'b-2', 'c-2'],
		];
		await Promise.all([...added.map(stores.start), ...old.map(stores.drain)]);
		await cluster.until(() => added.every((name) => stores.of(name).data.size === KEYS.length));
	}));

it('reports how much is left of a hand-over that cannot finish', () =>
	withStores(async (stores) => {
		await stores.drain('a');
		await expect(stores.drain('b')).rejects.toThrow(/^b did not hand over 100 keys in \d\d shards/);
	}));

it('finds every key while new members take over, and then keeps only three copies', () =>
	withStores(async (stores, cluster) => {
		const started = Promise.all(['a-2', 'b-2', 'c-2'].map(stores.start));
		await cluster.until(() => cluster.node('a').members.length === 6);
		expect(new Set(await Promise.all(KEYS.map((key) => stores.get('a', key))))).toEqual(new Set(['old']));
		await started;
		await cluster.sleep(2_000);
		expect(cluster.nodes.reduce((sum, { name }) => sum + stores.of(name).data.size, 0)).toBe(3 * KEYS.length);
	}));

it('rejects writes on a member that is cut off, and gives it those that it has missed', () =>
	withStores(async (stores, cluster) => {
		cluster.partition('c', ['a', 'b']);
		await stores.put('a', 'user:1', 'new');
		await expect(stores.put('c', 'other', 'value')).rejects.toThrow('1 members replied, 2 are needed');
		cluster.heal();
		await cluster.until(() => stores.of('c').data.shardOf('user:1').entries.get('user:1')?.value === 'new');
		expect([await stores.get('c', 'user:1'), await stores.get('c', 'other')]).toEqual(['new', undefined]);
	}));
