// Counters while members start, stop, pause, lose their network, or send invalid data.

import { describe, expect, it } from 'vitest';
import { createCounters } from '../../src/rate-limit/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { addToEach, countsOf, each, KEYS, MINUTE_MS, startCounters, statusOf } from '../support/counters.ts';

describe('a member that starts', () => {
	it('counts no key before that key has arrived', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b']);
			const keys = Array.from({ length: 3_000 }, (_, i) => `user:${i}`);
			await addToEach(a, 3, keys);
			createCounters(await cluster.start({ name: 'c' }), 'login');
			cluster.link('c', ['a', 'b'], { bytesPerSecond: 100_000 });
			for (let i = 0; i < 15; i++) {
				expect(await countsOf(a)).toEqual(each(3));
				await cluster.sleep(200);
			}
			expect(statusOf(cluster, 'c').keys).toBeGreaterThan(1_500);
		}));

	it('waits with its first checks until it knows the holders', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b']);
			await addToEach(a, 3);
			const c = createCounters(await cluster.start({ name: 'c' }), 'login');
			expect(await countsOf(c)).toEqual(each(3));
		}));

	it('counts alone while it cannot join, and passes those counts on', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b']);
			await addToEach(a, 3);
			const c = createCounters(await cluster.start({ name: 'c' }), 'login');
			cluster.partition('c', ['a', 'b']);
			const startedAt = cluster.now;
			expect(await addToEach(c, 1)).toEqual(each(1));
			expect(cluster.now - startedAt).toBeCloseTo(1_000, -1);
			cluster.heal();
			await cluster.until(() => statusOf(cluster, 'c').holders.length === 3);
			await cluster.sleep(1_000);
			expect(await countsOf(a)).toEqual(each(4));
		}));
});

describe('a member that leaves', () => {
	it('hands over its keys and its last changes, and then counts alone', () =>
		runCluster({}, async (cluster) => {
			const [a, , c] = await startCounters(cluster, ['a', 'b', 'c']);
			await addToEach(a, 2);
			await Promise.all([cluster.node('a').leave(), cluster.node('b').leave()]);
			expect(await countsOf(c)).toEqual(each(2));
			expect(await addToEach(a, 1, ['later', 'later'])).toEqual([1, 2]);
			expect((cluster as SimCluster).process('a').loop.activeTimers).toBe(0);
		}));
});

describe('a holder that does not reply', () => {
	it('delays a check by 250 ms, and does not count it a second time when it continues', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startCounters(cluster, ['a', 'b', 'c']);
			await addToEach(a, 2);
			await cluster.sleep(100);
			cluster.pause('b');
			const startedAt = cluster.now;
			expect(await addToEach(a, 1)).toEqual(each(3));
			expect(cluster.now - startedAt).toBeLessThan(260);
			expect(statusOf(cluster, 'a').checks.second).toBeGreaterThan(0);
			await cluster.sleep(3_000);
			expect(await addToEach(a, 1)).toEqual(each(4));
			expect(cluster.now - startedAt).toBeLessThan(3_270);
			cluster.resume('b');
			await cluster.sleep(1_000);
			expect(await countsOf(b)).toEqual(each(4));
		}));

	it('gets the changes of a long outage afterwards, and causes no missed event', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startCounters(cluster, ['a', 'b']);
			await cluster.start({ name: 'witness' });
			const missed: unknown[] = [];
			for (const mesh of cluster.nodes) mesh.on('missed', (event) => missed.push(event));
			cluster.partition('a', 'b');
			await addToEach(a, 2);
			await cluster.sleep(25_000);
			cluster.heal();
			await cluster.sleep(8_000);
			expect([await countsOf(b), missed]).toEqual([each(2), []]);
		}));

	it('makes a process that reaches no holder count alone, keep that count, and warn once', async () => {
		const warnings: string[] = [];
		await runCluster({ onWarning: ({ code }) => warnings.push(code) }, async (cluster) => {
			const [a, b] = await startCounters(cluster, ['a', 'b', 'c']);
			await cluster.start({ name: 'witness' });
			cluster.partition('a', ['b', 'c']);
			expect(await addToEach(a, 1)).toEqual(each(1));
			await cluster.sleep(25_000);
			expect(await addToEach(a, 1)).toEqual(each(2));
			expect(statusOf(cluster, 'a').checks.local).toBeGreaterThan(0);
			cluster.heal();
			await cluster.sleep(8_000);
			expect(await countsOf(b)).toEqual(each(2));
		});
		expect(warnings.filter((code) => code.includes('COUNTERS'))).toEqual(['MESH_COUNTERS_UNREACHABLE']);
	});

	it('is replaced by a holder that gets the count of a process before its next check', () =>
		runCluster({ onWarning: () => undefined }, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c', 'd', 'e']);
			cluster.partition(['a', 'b'], ['c', 'd', 'e']);
			await addToEach(a, 3);
			const reads: Promise<number[]>[] = [];
			const roster = cluster.node('a').registry('longbow-mesh/counters/login');
			roster.on('change', () => reads.push(countsOf(a)));
			await cluster.until(() => statusOf(cluster, 'a').holders.length === 2);
			await cluster.sleep(100);
			expect(new Set((await Promise.all(reads)).flat())).toEqual(new Set([3]));
		}));
});

it('a reset and a moved end survive the return of a member that has missed them', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startCounters(cluster, ['a', 'b', 'c']);
		const [reset, moved] = [KEYS.slice(0, 30), KEYS.slice(30)];
		await addToEach(a, 5);
		await cluster.sleep(100);
		cluster.pause('b');
		await cluster.until(() => cluster.node('a').member('b')?.state === 'dead');
		await cluster.sleep(1_000);
		await Promise.all([...reset.map(a.reset), ...moved.map((key) => a.expire(key, 10 * MINUTE_MS))]);
		cluster.resume('b');
		await cluster.sleep(5_000);
		expect(await countsOf(b, reset)).toEqual(each(0, reset));
		await cluster.sleep(MINUTE_MS);
		expect(await countsOf(b, moved)).toEqual(each(5, moved));
	}));

it('a suspended host does not bring back windows that have ended meanwhile', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startCounters(cluster, ['a', 'b']);
		await addToEach(a, 5);
		await cluster.sleep(100);
		cluster.suspend('b');
		await cluster.sleep(MINUTE_MS);
		cluster.resume('b');
		await cluster.until(() => statusOf(cluster, 'a').holders.length === 2);
		await cluster.sleep(1_000);
		expect(await countsOf(a)).toEqual(each(0));
	}));

describe('invalid data', () => {
	it.each([
		['counters', '[["add","user:0",1,9000],["add","user:0",0.5,9000]]'],
		['counters', '[["delete","user:0",0,0]]'],
		['counters', `[["add","${'x'.repeat(65)}",1,9000]]`],
		['counters', JSON.stringify(KEYS.flatMap(() => Array(9).fill(['add', 'user:0', 1, 9_000])))],
		['copies', '[false,[["user:0",[[1,1,1,0,9000],[2,1,"1",0,9000]]]]]'],
		['copies', '[false,[["user:0",[[1,1,1,0,-1]]]]]'],
		['copies', '{'],
	])('in request %# is rejected as a whole', (topic, body) =>
		runCluster({}, async (cluster) => {
			await startCounters(cluster, ['a']);
			const request = cluster.node('a').request('a', `longbow-mesh/${topic}/login`, body);
			await expect(request).rejects.toThrow(/the message of the counters has an invalid/);
			expect(statusOf(cluster, 'a').keys).toBe(0);
		}),
	);

	it('in a reply counts as no reply', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a']);
			const b = await cluster.start({ name: 'b' });
			b.handle('*', () => [[-1, 0]]);
			for (const role of ['holds', 'counts']) b.registry('longbow-mesh/counters/login').add(role);
			await cluster.until(() => statusOf(cluster, 'a').holders.length === 2);
			for (const key of KEYS.slice(0, 10)) expect((await a.add(key, 1, MINUTE_MS)).count).toBe(1);
			expect(statusOf(cluster, 'a').checks.second).toBeGreaterThan(0);
		}));
});
