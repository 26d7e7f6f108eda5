// The store for @fastify/rate-limit on a simulated node. test/interop compares it with Redis under the real plugin.

import { expect, it, onTestFinished, vi } from 'vitest';
import { startNodes } from '../../../test/support/simulated.ts';
import { runCluster, type TestCluster } from '../../testing/index.ts';
import { WINDOW_MS_MAX } from '../open-counters.ts';
import { createFastifyStore } from './fastify.ts';

type Store = InstanceType<ReturnType<typeof createFastifyStore>>;

const SETTINGS = { timeWindow: 60_000, max: 2 };

async function start(cluster: TestCluster, settings: object = {}): Promise<Store> {
	const [mesh] = await startNodes(cluster, ['a']);
	return new (createFastifyStore(mesh, 'api'))({ ...SETTINGS, ...settings });
}

/** Calls the store as the plugin does. Returns the count and the seconds that are left. */
function call(store: Store, method: 'incr' | 'read' | 'decr', key = 'ada', timeWindow = 60_000): Promise<number[]> {
	return new Promise((resolve, reject) => {
		store[method](
			key,
			(error, result) => (result ? resolve([result.current, Math.round(result.ttl / 1_000)]) : reject(error)),
			timeWindow,
			SETTINGS.max,
		);
	});
}

it.each([
	['keeps the end of the window', {}, [60, 50, 40, 30, 20]],
	['renews the window with continueExceeding', { continueExceeding: true }, [60, 50, 60, 60, 60]],
	['doubles the window with exponentialBackoff', { exponentialBackoff: true }, [60, 50, 60, 120, 240]],
	['prefers continueExceeding', { continueExceeding: true, exponentialBackoff: true }, [60, 50, 60, 60, 60]],
])('above the limit, %s', (_, settings, secondsLeft) =>
	runCluster({}, async (cluster) => {
		const store = await start(cluster, settings);
		for (const [i, seconds] of secondsLeft.entries()) {
			expect(await call(store, 'incr')).toEqual([i + 1, seconds]);
			expect(await call(store, 'read')).toEqual([i + 1, seconds]);
			await cluster.sleep(10_000);
		}
		await cluster.sleep(secondsLeft.at(-1)! * 1_000 - 9_999);
		expect(await call(store, 'incr')).toEqual([1, 60]);
	}),
);

it('stops the backoff at the longest window', () =>
	runCluster({}, async (cluster) => {
		const store = await start(cluster, { exponentialBackoff: true });
		// 2 ** 1,100 is Infinity.
		await Promise.all(Array.from({ length: 1_102 }, () => call(store, 'incr')));
		expect(await call(store, 'incr')).toEqual([1_103, Math.round(WINDOW_MS_MAX / 1_000)]);
	}));

it('reads and refunds without starting or moving a window', () =>
	runCluster({}, async (cluster) => {
		const store = await start(cluster);
		expect([await call(store, 'read'), await call(store, 'decr')].flat()).toEqual([0, 0, 0, 0]);
		await cluster.sleep(10_000);
		await call(store, 'incr');
		await cluster.sleep(10_000);
		expect([await call(store, 'decr'), await call(store, 'decr')].flat()).toEqual([0, 50, 0, 50]);
		expect(await call(store, 'incr')).toEqual([1, 50]);
	}));

const route = (url: string, method: unknown = 'GET', settings: object = {}): object => ({
	routeInfo: { method, url },
	...settings,
});
const limiter = (settings: object): object => ({ routeInfo: {}, ...settings });

it.each([
	['one route', route('/a'), route('/a'), true],
	['one route whose limit has changed', route('/a'), route('/a', 'GET', { max: 9 }), true],
	['two paths', route('/a'), route('/b'), false],
	['two methods', route('/a'), route('/a', ['PUT', 'POST']), false],
	['two windows', route('/a'), route('/a', 'GET', { timeWindow: () => 1 }), false],
	['the routes of a group', route('/a', 'GET', { groupId: 'g' }), route('/b', 'PUT', { groupId: 'g' }), true],
	['two groups', route('/a', 'GET', { groupId: 'g' }), route('/a', 'GET', { groupId: 'h' }), false],
	['equal limiters without a route', limiter({ max: 5 }), limiter({ max: 5 }), true],
	['different limiters without a route', limiter({ max: 5 }), limiter({ max: 6 }), false],
	['the plugin and a limiter without a route', {}, limiter({}), false],
])('shares or separates the counts of %s', (_, first, second, isShared) =>
	runCluster({}, async (cluster) => {
		const store = await start(cluster);
		await call(store.child({ ...SETTINGS, ...first }), 'incr');
		expect(await call(store.child({ ...SETTINGS, ...second }), 'read')).toEqual(isShared ? [1, 60] : [0, 0]);
	}),
);

it('keeps a key that resembles the rest of a path away from that route', () =>
	runCluster({}, async (cluster) => {
		const store = await start(cluster);
		await call(store.child(route('/a')), 'incr', '-b-ada');
		expect(await call(store.child(route('/a-b')), 'read', '-ada')).toEqual([0, 0]);
	}));

it('has one count for all values of a timeWindow function, and reports invalid ones', () =>
	runCluster({}, async (cluster) => {
		const store = await start(cluster, { timeWindow: () => 0 });
		expect(await call(store, 'incr', 'ada', 30_000.5)).toEqual([1, 30]);
		expect(await call(store, 'incr', 'ada', 90_000)).toEqual([2, 30]);
		await expect(call(store, 'incr', 'ada', Number.NaN)).rejects.toThrow(
			'timeWindow of the limiter "api": NaN is not a number of milliseconds of at least 0',
		);
	}));

it('rejects the arguments of version 9, which passes the limit in the place of the window', () =>
	runCluster({}, async (cluster) => {
		const counting = call(await start(cluster), 'incr', 'ada', SETTINGS.max);
		await expect(counting).rejects.toThrow('the store "api" needs @fastify/rate-limit 10 or newer');
	}));

it.each([
	[true, [expect.stringMatching(/^MESH_LIMITER_FAILED the limiter "api" admits requests .* 10 or newer$/)]],
	[false, []],
])('with skipOnError %s, warns once of the errors that the plugin hides', async (skipOnError, expected) => {
	const warnings: string[] = [];
	await runCluster({ onWarning: ({ code, message }) => warnings.push(`${code} ${message}`) }, async (cluster) => {
		const store = await start(cluster, { skipOnError });
		for (const each of [store, store, store.child({ ...SETTINGS, skipOnError })])
			await expect(call(each, 'incr', 'ada', SETTINGS.max)).rejects.toThrow(TypeError);
	});
	expect(warnings).toEqual(expected);
});

it('with skipOnError, warns through the process if the node cannot start', async () => {
	const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
	onTestFinished(() => emitWarning.mockRestore());
	const Failing = createFastifyStore(Promise.reject(new Error('the port is taken')), 'api');
	await expect(call(new Failing({ ...SETTINGS, skipOnError: true }), 'incr')).rejects.toThrow('the port is taken');
	expect(emitWarning.mock.calls).toEqual([
		[expect.stringMatching(/the port is taken$/), { code: 'MESH_LIMITER_FAILED' }],
	]);
});
