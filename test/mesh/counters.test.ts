// The calls of counters on a healthy cluster, and what they reject.

import { describe, expect, it } from 'vitest';
import { metricsText } from '../../src/exports/metrics.ts';
import { createCounters } from '../../src/rate-limit/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { countsOf, KEYS, MINUTE_MS, startCounters } from '../support/counters.ts';

const NONE = { count: 0, leftMs: 0 };
const near = (ms: number) => expect.closeTo(ms, -2);

describe('counters', () => {
	it('count the calls of all processes in one window that starts with the first', () =>
		runCluster({}, async (cluster) => {
			const [a, b, c] = await startCounters(cluster, ['a', 'b', 'c']);
			expect(await a.get('ada')).toEqual(NONE);
			expect(await a.add('ada', 1, MINUTE_MS)).toEqual({ count: 1, leftMs: MINUTE_MS });
			await cluster.sleep(20_000);
			expect(await b.add('ada', 2, MINUTE_MS)).toEqual({ count: 3, leftMs: near(40_000) });
			expect(await c.get('ada')).toEqual({ count: 3, leftMs: near(40_000) });
			await cluster.sleep(40_000);
			expect(await c.get('ada')).toEqual(NONE);
			expect(await c.add('ada', 1, 500)).toEqual({ count: 1, leftMs: 500 });
		}));

	it('give each of many simultaneous calls its own count, in the order of each process', () =>
		runCluster({}, async (cluster) => {
			const all = await startCounters(cluster, ['a', 'b', 'c']);
			const burst = (counters: (typeof all)[0]) => Array.from({ length: 700 }, () => counters.add('ada', 1, MINUTE_MS));
			const results = await Promise.all(all.map((counters) => Promise.all(burst(counters))));
			const counts = results.map((each) => each.map(({ count }) => count));
			for (const each of counts) expect(each).toEqual(each.toSorted((x, y) => x - y));
			expect(new Set(counts.flat()).size).toBe(2_100);
		}));

	it('never fall below 0, and start no window without a positive amount and its length', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b']);
			expect([await a.add('k', -1, 9), await a.add('k', 0, 9), await a.add('k', 1)]).toEqual([NONE, NONE, NONE]);
			await a.add('k', 2, MINUTE_MS);
			expect(await a.add('k', -5)).toEqual({ count: 0, leftMs: near(MINUTE_MS) });
			expect((await a.add('k', 1)).count).toBe(1);
		}));

	it('start a new window after a reset, and move the end of a running one', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startCounters(cluster, ['a', 'b']);
			await a.add('k', 4, MINUTE_MS);
			expect((await b.reset('k')).count).toBe(4);
			expect([await a.get('k'), await a.reset('k'), await a.expire('k', 5)]).toEqual([NONE, NONE, NONE]);
			expect(await b.add('k', 1, 2_000)).toEqual({ count: 1, leftMs: 2_000 });
			expect(await a.expire('k', Number.POSITIVE_INFINITY)).toEqual({ count: 1, leftMs: Number.POSITIVE_INFINITY });
			await cluster.sleep(MINUTE_MS);
			expect(await b.expire('k', 1_000)).toEqual({ count: 1, leftMs: 1_000 });
		}));

	it('keep names apart, and long keys that differ only at their end', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b']);
			const long = 'x'.repeat(10_000);
			for (const key of [`${long}1`, `${long}1`, `${long}2`, '', '__proto__', '\ud800']) await a.add(key, 1, MINUTE_MS);
			expect(await countsOf(a, [`${long}1`, `${long}2`, '', '__proto__', '\ud800', '\ud801'])).toEqual([
				2, 1, 1, 1, 1, 0,
			]);
			expect(createCounters(cluster.node('a'), 'login')).toBe(a);
			expect(await createCounters(cluster.node('a'), 'other').get('')).toEqual(NONE);
		}));

	it('show the application none of their messages, and send none while idle', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c']);
			const seen: string[] = [];
			for (const mesh of cluster.nodes) mesh.subscribe('*', ({ topic }) => seen.push(topic));
			await Promise.all(KEYS.map((key) => a.add(key, 1, MINUTE_MS)));
			await cluster.sleep(1_000);
			const sent = () => cluster.nodes.map(({ status }) => status.messages?.members.map((each) => each.sent));
			const before = sent();
			await cluster.sleep(2 * MINUTE_MS);
			expect([seen, sent()]).toEqual([[], before]);
			expect(cluster.nodes.map(({ status }) => status.rateLimits?.[0]?.keys)).toEqual([0, 0, 0]);
		}));

	it('have a status and metrics, which a node without them lacks', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b']);
			const worker = await cluster.start({ name: 'worker' });
			await a.add('k', 1, MINUTE_MS);
			await cluster.sleep(100);
			const checks = { first: 1, second: 0, local: 0 };
			const mesh = cluster.node('a');
			expect(mesh.status.rateLimits).toEqual([{ name: 'login', holders: ['a', 'b'], keys: 1, evicted: 0, checks }]);
			expect(metricsText(mesh)).toContain('\ngossip_rate_limit_checks_total{name="login",counted_by="first"} 1\n');
			expect(worker.status.rateLimits).toBeUndefined();
			expect(metricsText(worker)).not.toContain('\ngossip_rate_limit');
		}));

	it('reject invalid arguments with their name, their value and the fix', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a']);
			const mesh = cluster.node('a');
			expect(() => createCounters({} as never, 'x')).toThrow(/is not a mesh; .*await createMesh/);
			expect(() => createCounters(mesh, undefined as never)).toThrow(/the name undefined is not a string/);
			expect(() => createCounters(mesh, 'x'.repeat(65))).toThrow(RangeError);
			const serf = await cluster.start({ name: 'serf', compat: 'serf', seeds: [] });
			expect(() => createCounters(serf, 'x')).toThrow("createCounters is not supported with compat: 'serf'");
			await expect(a.get(7 as never)).rejects.toThrow('get: the key 7 is not a string');
			await expect(a.add('k', 0.5, 9)).rejects.toThrow(/the amount 0.5 is not a whole number/);
			await expect(a.add('k', 1, '9s' as never)).rejects.toThrow('windowMs: "9s" is not a number');
			for (const ms of [0, -1, Number.NaN]) await expect(a.expire('k', ms)).rejects.toThrow(RangeError);
			expect(await a.get('k')).toEqual(NONE);
		}));
});
