// The reads and writes of examples/longbow-store.ts in simulated time, with wrong clocks and unreachable members.

import { describe, expect, it } from 'vitest';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { type SimulatedStore, startSimulatedStore } from '../support/simulated-store.ts';
import { seedsOfSuite } from '../support/slow.ts';

const HOUR_MS = 3_600_000;
const KEYS = Array.from({ length: 30 }, (_, i) => `key-${i}`);

type Stores = Record<'a' | 'b' | 'c', SimulatedStore>;

/** The clock of `a` is an hour ahead, and that of `c` an hour behind. */
function withStores(test: (cluster: TestCluster, stores: Stores) => Promise<void>, seed = 1): Promise<void> {
	return runCluster({ seed, onWarning: () => undefined }, async (cluster) => {
		const a = await startSimulatedStore(cluster, 'a', HOUR_MS);
		const b = await startSimulatedStore(cluster, 'b');
		const c = await startSimulatedStore(cluster, 'c', -HOUR_MS);
		await cluster.sleep(5_000);
		await test(cluster, { a, b, c });
	});
}

const keysOf = (owner: string, { ownerOf }: SimulatedStore): string[] => KEYS.filter((key) => ownerOf(key) === owner);

/** The distinct responses to one request for each key. */
async function responses(keys: readonly string[], request: (key: string) => Promise<string>): Promise<string[]> {
	return [...new Set(await Promise.all(keys.map(request)))];
}

async function write(store: SimulatedStore, value: string, keys = KEYS): Promise<void> {
	expect(await responses(keys, (key) => store.put(key, value))).toEqual(['204']);
}

async function expectValue(store: SimulatedStore, value: string, keys = KEYS): Promise<void> {
	expect(await responses(keys, store.get)).toEqual([`200 ${value}`]);
}

function pauseA(cluster: TestCluster): () => void {
	cluster.pause('a');
	return () => cluster.resume('a');
}

const FAULTS = [
	['is paused', pauseA],
	['is behind a partition', (cluster: TestCluster) => cluster.partition('a', ['b', 'c', 'd'])],
] as const;

describe('the later of two writes to the example store stays', () => {
	it('through a process whose clock is behind', () =>
		withStores(async (_, { a, b, c }) => {
			await write(a, 'first');
			await write(c, 'second');
			await expectValue(b, 'second');
		}));

	it('through a process that is too distant to hear of the first in time', () =>
		withStores(async (cluster, { a, b, c }) => {
			const keys = keysOf('b', b);
			cluster.link('c', 'b', { delayMs: 200 });
			cluster.link('c', 'a', { delayMs: 2_000 });
			await write(a, 'first', keys);
			await write(c, 'second', keys);
			await expectValue(b, 'second', keys);
		}));

	it('if its new owner has not got the first yet, and the process that took the first has left', () =>
		withStores(async (cluster, { a, b, c }) => {
			await write(a, 'first');
			await startSimulatedStore(cluster, 'd');
			await Promise.all([a.stop(), b.stop(), c.stop()]);
			const e = await startSimulatedStore(cluster, 'e', -HOUR_MS);
			const keys = keysOf('e', e).filter((key) => !e.entries.has(key));
			await write(e, 'second', keys);
			await cluster.sleep(2_000);
			await expectValue(e, 'second', keys);
		}));

	it.each(FAULTS)('if the member with the first %s meanwhile', (_, fault) =>
		withStores(async (cluster, { a, b, c }) => {
			await startSimulatedStore(cluster, 'd');
			await cluster.sleep(2_000);
			const keys = keysOf('a', a);
			await write(a, 'first', keys);
			const endFault = fault(cluster);
			await cluster.until(() => keysOf('a', c).length === 0);
			await write(c, 'second', keys);
			endFault();
			await cluster.sleep(20_000);
			await expectValue(b, 'second', keys);
		}),
	);

	it.each(seedsOfSuite(8, 1))('in a rolling restart, in which no read denies a key (seed %i)', (seed) =>
		withStores(async (cluster, stores) => {
			const serving = new Map(Object.entries(stores));
			const next = (turn: number) => [...serving.values()][turn % serving.size]!;
			await write(stores.a, '0');
			let round = 0;
			let isRolling = true;
			async function use(): Promise<void> {
				while (isRolling) {
					await write(next(++round), `${round}`);
					expect(await responses(KEYS, async (key) => (await next(round + 1).get(key)).slice(0, 3))).toEqual(['200']);
					await cluster.sleep(250); // until an entry that went to its previous owner has moved
					await expectValue(next(round + 1), `${round}`);
				}
			}
			async function roll(): Promise<void> {
				for (const [name, store] of Object.entries(stores)) {
					serving.delete(name);
					expect(await store.stop()).toBe(0);
					serving.set(name, await startSimulatedStore(cluster, `new-${name}`, -seed * HOUR_MS));
				}
				isRolling = false;
			}
			await Promise.all([use(), roll()]);
		}, seed),
	);
});

it('a paused member delays a write to the example store by half a second', () =>
	withStores(async (cluster, { b }) => {
		cluster.pause('a');
		const pausedAt = cluster.now;
		await write(b, 'value', keysOf('c', b));
		expect(cluster.now - pausedAt).toBeLessThan(600);
	}));

describe('a read of the example store', () => {
	const UNREACHABLE = '503 Error: a may have the key, but is unreachable; try again later';

	it.each(FAULTS)('gets 503 while the holder %s, and never 404 until it is back', (_, fault) =>
		withStores(async (cluster, { a, b, c }) => {
			await startSimulatedStore(cluster, 'd');
			await write(b, 'value');
			await cluster.sleep(2_000);
			const keys = keysOf('a', a);
			const endFault = fault(cluster);
			expect(await b.get(keys[0]!)).toMatch(/^503 /);
			await cluster.until(() => keysOf('a', b).length + keysOf('a', c).length === 0);
			expect(await responses(keys, b.get)).toEqual([UNREACHABLE]);
			await expectValue(b, 'value', keysOf('c', a));
			endFault();
			for (const end = cluster.now + 15_000; cluster.now < end; await cluster.sleep(20))
				expect(await b.get(keys[0]!)).toMatch(/^200 value$|^503 /);
			await expectValue(b, 'value');
			expect(await b.get('absent')).toBe('404');
		}),
	);

	it('gets 503 on the smaller side of a partition', () =>
		withStores(async (cluster, { a, b }) => {
			await write(b, 'value');
			cluster.partition('a', ['b', 'c']);
			await cluster.until(() => cluster.node('a').members.length === 1);
			expect(await a.get(keysOf('b', b)[0]!)).toMatch(/^503 .* may have the key/);
		}));

	it('gets 503 while a previous owner that still has the key is paused, and not yet dead', () =>
		withStores(async (cluster, { a, b }) => {
			const key = keysOf('b', b)[0]!;
			cluster.pause('a');
			a.entries.set(key, { key, value: 'value', writtenAt: 1 });
			expect(await b.get(key)).toBe(UNREACHABLE);
		}));

	it('gets 503 after the loss of a host, also from a later process, until the member is removed', () =>
		withStores(async (cluster, { b }) => {
			cluster.vanish('a');
			await cluster.sleep(20_000);
			const d = await startSimulatedStore(cluster, 'd');
			await cluster.sleep(2_000);
			expect([await b.get('absent'), await d.get('absent')]).toEqual([UNREACHABLE, UNREACHABLE]);
			await cluster.node('b').remove('a');
			await cluster.sleep(2_000);
			expect([await b.get('absent'), await d.get('absent')]).toEqual(['404', '404']);
		}));

	it.each(seedsOfSuite(5, 1))(
		'gets 404 from all after a crash, but 503 if it restarts and is paused (seed %i)',
		(seed) =>
			withStores(async (cluster, { b, c }) => {
				const others = [b, c];
				for (const name of 'defgh') others.push(await startSimulatedStore(cluster, name));
				await cluster.sleep(10_000);
				cluster.kill('a');
				await cluster.sleep(2_000);
				for (const store of others) expect(await store.get('absent')).toBe('404');
				await startSimulatedStore(cluster, 'a');
				await cluster.sleep(2_000);
				cluster.pause('a');
				await cluster.sleep(20_000);
				expect(await b.get('absent')).toBe(UNREACHABLE);
			}, seed),
	);

	it('gets 404 while a member leaves', () =>
		withStores(async (cluster, { a, b }) => {
			const stopped = a.stop();
			while (cluster.node('b').member('a')?.state !== 'left') {
				expect(await b.get('absent')).toBe('404');
				await cluster.sleep(5);
			}
			await stopped;
			expect(await b.get('absent')).toBe('404');
		}));

	it('gets 404 beside a member that is no store', () =>
		withStores(async (cluster, { b }) => {
			await cluster.start({ name: 'agent', weight: 0 });
			await cluster.node('b').ready({ members: 4 });
			expect(await b.get('absent')).toBe('404');
		}));
});
