// The storage for @nestjs/throttler on simulated nodes. test/interop compares it with Redis under the real module.

import { expect, it } from 'vitest';
import { startNodes } from '../../../test/support/simulated.ts';
import { runCluster, type TestCluster } from '../../testing/index.ts';
import { createThrottlerStorage } from './throttler.ts';

const SETTINGS = { key: 'ada', ttl: 60_000, limit: 2, blockDuration: 60_000, name: 'default' };

/** Returns a function that sends each request to the next of three nodes, and describes the result. */
async function start(cluster: TestCluster, settings: Partial<typeof SETTINGS> = {}) {
	const storages = (await startNodes(cluster, ['a', 'b', 'c'])).map((mesh) => createThrottlerStorage(mesh, 'api'));
	await cluster.sleep(1_000);
	let turn = 0;
	return async (changes: Partial<typeof SETTINGS> = {}): Promise<string> => {
		const { key, ttl, limit, blockDuration, name } = { ...SETTINGS, ...settings, ...changes };
		const record = await storages[turn++ % storages.length]!.increment(key, ttl, limit, blockDuration, name);
		const { totalHits, timeToExpire, isBlocked, timeToBlockExpire } = record;
		return isBlocked ? `${totalHits} blocked for ${timeToBlockExpire} s` : `${totalHits} in ${timeToExpire} s`;
	};
}

it.each([
	['longer', 100],
	['shorter', 20],
])('counts from 0 after a block that is %s than the window, and that requests do not extend', (_, seconds) =>
	runCluster({}, async (cluster) => {
		const hit = await start(cluster, { blockDuration: seconds * 1_000 });
		expect(await hit()).toBe('1 in 60 s');
		await cluster.sleep(10_100);
		expect([await hit(), await hit()]).toEqual(['2 in 50 s', `3 blocked for ${seconds} s`]);
		await cluster.sleep(seconds * 1_000 - 900);
		expect(await hit()).toBe('4 blocked for 1 s');
		await cluster.sleep(1_000);
		expect([await hit(), await hit()]).toEqual(['1 in 60 s', '2 in 60 s']);
	}),
);

it('admits exactly the limit of concurrent requests, and reports the block to all others', () =>
	runCluster({}, async (cluster) => {
		const hit = await start(cluster, { blockDuration: 300_000 });
		const results = await Promise.all(Array.from({ length: 30 }, () => hit()));
		expect(results.filter((result) => !result.endsWith('blocked for 300 s')).sort()).toEqual([
			'1 in 60 s',
			'2 in 60 s',
		]);
		expect(await hit()).toBe('31 blocked for 300 s');
	}));

it('blocks a count that is far above a lowered limit, and keeps the block under any limit', () =>
	runCluster({}, async (cluster) => {
		const hit = await start(cluster, { limit: Number.POSITIVE_INFINITY, blockDuration: 300_000 });
		for (let i = 0; i < 5; i++) await hit();
		expect([await hit({ limit: 2 }), await hit()]).toEqual(['6 blocked for 300 s', '7 blocked for 300 s']);
	}));

it('blocks if the window ends while the request is being counted', () =>
	runCluster({ network: { delayMs: 5 } }, async (cluster) => {
		const hit = await start(cluster, { limit: 0, ttl: 1 });
		for (const key of ['a', 'b', 'c', 'd']) {
			await hit({ key });
			await cluster.sleep(10_100);
			expect(await hit({ key, limit: 2 })).toMatch(/blocked for 50 s$/);
		}
	}));

it('rejects only until the end of the window with a blockDuration of 0', () =>
	runCluster({}, async (cluster) => {
		const hit = await start(cluster, { limit: 1, blockDuration: 0 });
		await hit();
		await cluster.sleep(10_100);
		expect([await hit(), await hit({ limit: 3 })]).toEqual(['2 blocked for 50 s', '3 in 50 s']);
	}));

it('separates throttlers whose keys are equal', () =>
	runCluster({}, async (cluster) => {
		const hit = await start(cluster);
		await hit({ name: 'a', key: 'b:c' });
		for (const other of [
			{ name: 'b', key: 'b:c' },
			{ name: 'a:b', key: 'c' },
		])
			expect(await hit(other)).toBe('1 in 60 s');
	}));

it('reports invalid durations, and the arguments of version 5', () =>
	runCluster({}, async (cluster) => {
		const hit = await start(cluster);
		await expect(hit({ ttl: -1 })).rejects.toThrow('ttl of the throttler "default": -1 is not a number');
		await expect(hit({ blockDuration: Number.NaN })).rejects.toThrow('blockDuration of the throttler "default": NaN');
		await expect(hit({ name: undefined as never })).rejects.toThrow('needs @nestjs/throttler 6 or newer');
	}));
