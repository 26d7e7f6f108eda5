// Tests a schedule and the sharded cache through crashes and partitions, in simulated time.
//
//   npm run example -- testing

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runCluster, type TestCluster } from 'longbow-mesh/testing';
import { ShardedCache, shardOf } from './services/sharded-cache.ts';

const NAMES = ['a', 'b', 'c'];
const KEYS = Array.from({ length: 200 }, (_, i) => `user:${i}`);

function converged(cluster: TestCluster): Promise<boolean> {
	return cluster.until(() => cluster.nodes.every(({ members }) => members.length === cluster.nodes.length));
}

/** The returned function resolves to the members that run the job during the next 3 s. */
async function startSchedulers(cluster: TestCluster): Promise<() => Promise<string[]>> {
	const runners = new Set<string>();
	for (const name of NAMES)
		await cluster.start({ name }, (mesh) => mesh.schedule('backup', 500, () => runners.add(name)));
	return async () => {
		runners.clear();
		await cluster.sleep(3_000);
		return [...runners];
	};
}

test('a job moves within 3 s when its owner crashes', () =>
	runCluster({}, async (cluster) => {
		const runners = await startSchedulers(cluster);
		await converged(cluster);
		const [owner = '', successor] = cluster.node('a').ring.owners('backup', 2);
		assert.deepEqual(await runners(), [owner]);
		cluster.kill(owner);
		assert.deepEqual(await runners(), [successor]);
	}));

test('a job runs on both sides of a partition, and on one member after it heals', () =>
	runCluster({}, async (cluster) => {
		const runners = await startSchedulers(cluster);
		await converged(cluster);
		cluster.partition('a', ['b', 'c']);
		await cluster.until(() => cluster.node('a').members.length === 1 && cluster.node('b').members.length === 2);
		assert.equal((await runners()).length, 2);
		cluster.heal();
		await converged(cluster);
		assert.equal((await runners()).length, 1);
	}));

test('the cache reloads only the keys that move, and serves all keys after a host fails', () =>
	runCluster({ network: { loss: 0.02 } }, async (cluster) => {
		const caches = new Map<string, ShardedCache>();
		let loads = 0;
		const load = (key: string): string => {
			loads++;
			return key.toUpperCase();
		};
		const start = (name: string) => cluster.start({ name }, (mesh) => caches.set(name, new ShardedCache(mesh, load)));
		const misses = async (): Promise<number> => {
			loads = 0;
			await Promise.all(KEYS.map(async (key) => assert.equal(await caches.get('a')?.get(key), key.toUpperCase())));
			return loads;
		};

		for (const name of NAMES) await start(name);
		await converged(cluster);
		assert.deepEqual([await misses(), await misses()], [KEYS.length, 0]);

		const d = await start('d');
		await converged(cluster);
		const moved = KEYS.filter((key) => d.owns(shardOf(key))).length;
		assert.equal(await misses(), moved);

		cluster.vanish('d');
		assert.equal(await misses(), moved);
		await converged(cluster);
		assert.deepEqual([await misses(), await misses()], [moved, 0]);
	}));
