// The recipe for state that changes recovers from a burst and from a pause of the database, in simulated time.

import { describe, expect, it, vi } from 'vitest';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { MemoryTable, through } from './memory-table.ts';
import { type PoolOptions, poolOptionsIn } from './pool-options.ts';
import type { Rooms } from './room-history.ts';
import { loadRecipe, type Mutation, simulatedTime, type Table } from './rooms-recipe.ts';

const POOL = poolOptionsIn('docs/services/state.md');
const POOL_SIZE = 2;
const STATEMENT_MS = 50;
const FAULT = { from: 5_000, until: 10_000 };
const COUNTED = { from: FAULT.until + 10_000, until: FAULT.until + 15_000 };

interface Trial {
	readonly fault: 'burst' | 'pause';
	/** One room is limited by its queue, and many rooms are limited by the pool of their owner. */
	readonly rooms: number;
	/** Every nth call is an edit. With 2, no reads share a statement. */
	readonly editEvery?: number;
	readonly pool?: PoolOptions;
	readonly mutation?: Mutation;
}

const isDuring = (span: typeof FAULT, now: number): boolean => now >= span.from && now < span.until;

/** Like the pool of `pg`, it gives its connections to the calls in order, and fails those that have waited too long. */
function pooledTable(cluster: TestCluster, pool: PoolOptions, isPaused: () => boolean): Table {
	const waiting = new Set<() => void>();
	let free = POOL_SIZE;

	async function acquire(): Promise<void> {
		if (free > 0) return void free--;
		await new Promise<void>((resolve, reject) => {
			waiting.add(resolve);
			void cluster.sleep(pool.connectionTimeoutMillis).then(() => {
				if (waiting.delete(resolve)) reject(new Error('no connection is free'));
			});
		});
	}

	function release(): void {
		const [next] = waiting;
		if (next === undefined) return void free++;
		waiting.delete(next);
		next();
	}

	return through(new MemoryTable(), async (statement) => {
		await acquire();
		const hangs = isPaused();
		await cluster.sleep(hangs ? pool.query_timeout : STATEMENT_MS);
		release();
		if (hangs) throw new Error('the statement has timed out');
		return statement();
	});
}

/** A client that tries three times. Resolves to whether its first attempt has succeeded. */
async function call(rooms: Rooms, id: string, count: number, editEvery: number): Promise<boolean> {
	const attempt = () =>
		count % editEvery ? rooms.read(id) : rooms.edit(id, { player: `${count}`, move: 'e4' }, `${count}`);
	for (let attempts = 1; attempts <= 3; attempts++) if (await attempt().catch(() => false)) return attempts === 1;
	return false;
}

/** The share of the calls that succeed ten seconds after the fault. They use 60 % of the capacity, and 200 % in a burst. */
async function successAfter({ fault, rooms: roomCount, editEvery = 3, pool = POOL, mutation }: Trial): Promise<number> {
	const { createRooms } = await loadRecipe(mutation);
	return runCluster({ onWarning: () => undefined }, async (cluster) => {
		const suffers = (kind: Trial['fault']): boolean => fault === kind && isDuring(FAULT, cluster.now);
		const table = pooledTable(cluster, pool, () => suffers('pause'));
		const rooms = createRooms(await cluster.start({ name: 'a' }), table, roomCount, ...simulatedTime(cluster));
		const fullLoadIntervalMs = STATEMENT_MS / Math.min(roomCount, POOL_SIZE);
		const counted: Promise<boolean>[] = [];
		for (let count = 0; cluster.now < COUNTED.until; count++) {
			const outcome = call(rooms, `room-${count % roomCount}`, count, editEvery);
			if (isDuring(COUNTED, cluster.now)) counted.push(outcome);
			await cluster.sleep(fullLoadIntervalMs / (suffers('burst') ? 2 : 0.6));
		}
		return (await Promise.all(counted)).filter(Boolean).length / counted.length;
	});
}

describe.each(['burst', 'pause'] as const)('ten seconds after a %s, with clients that retry', (fault) => {
	it.each([1, 10, 200])('every call to %i rooms succeeds', async (rooms) => {
		expect(await successAfter({ fault, rooms })).toBe(1);
	});

	it('every call to a room succeeds if reads and edits alternate', async () => {
		expect(await successAfter({ fault, rooms: 1, editEvery: 2 })).toBe(1);
	});
});

describe('if a room drops no call', () => {
	const trial = { rooms: 1, editEvery: 2, mutation: ['now() > dropAt', 'false'] } satisfies Partial<Trial>;

	it('most calls fail ten seconds after a pause', async () => {
		expect(await successAfter({ ...trial, fault: 'pause' })).toBeLessThan(0.5);
	});

	it('the refusals of the node end a burst', async () => {
		expect(await successAfter({ ...trial, fault: 'burst' })).toBe(1);
	});
});

it('the refusals of the node end a pause even if calls wait for a connection as long as their callers wait', async () => {
	const pool = { ...POOL, connectionTimeoutMillis: 2_000 };
	expect(await successAfter({ fault: 'pause', rooms: 200, pool })).toBe(1);
});

it.each([
	[100, 3],
	[600, 1],
])('a call whose statement fails after %i ms runs %i times', async (failsAfterMs, runs) => {
	const { createRooms } = await loadRecipe();
	await runCluster({}, async (cluster) => {
		const fail = vi.fn(() => cluster.sleep(failsAfterMs).then(() => Promise.reject(new Error('no connection'))));
		const table = through(new MemoryTable(), fail);
		const rooms = createRooms(await cluster.start({ name: 'a' }), table, 1, ...simulatedTime(cluster));
		await expect(rooms.read('x')).rejects.toThrow();
		expect(fail).toHaveBeenCalledTimes(runs);
	});
});

it('calls that fail are repeated after a delay, and in the long run only one in ten is', async () => {
	const { createRooms } = await loadRecipe();
	await runCluster({}, async (cluster) => {
		const fail = vi.fn(() => Promise.reject(new Error('no connection')));
		const table = through(new MemoryTable(), fail);
		const rooms = createRooms(await cluster.start({ name: 'a' }), table, 1, ...simulatedTime(cluster));
		const runsOf = async (calls: number): Promise<number> => {
			fail.mockClear();
			for (let call = 0; call < calls; call++) await expect(rooms.read('x')).rejects.toThrow();
			return fail.mock.calls.length;
		};
		expect(await runsOf(1)).toBe(3);
		expect(cluster.now).toBeGreaterThanOrEqual(600);
		await runsOf(60);
		expect(await runsOf(100)).toBeCloseTo(110, -0.5);
	});
});

it('an edit that crashes its owner ends two members', async () => {
	const { createRooms } = await loadRecipe();
	await runCluster({ onWarning: () => undefined }, async (cluster) => {
		const crashed: string[] = [];
		for (const name of ['a', 'b', 'c', 'd', 'e']) {
			const crashing = through(new MemoryTable(), () => {
				crashed.push(name);
				cluster.kill(name);
				return new Promise<never>(() => undefined);
			});
			await cluster.start({ name }, (mesh) => createRooms(mesh, crashing, 1, ...simulatedTime(cluster)));
		}
		const gateway = await cluster.start({ name: 'gateway', weight: 0 });
		const rooms = createRooms(gateway, new MemoryTable(), 1, ...simulatedTime(cluster));
		await cluster.sleep(5_000);
		await expect(rooms.edit('room', { player: 'p', move: 'm' }, 'operation')).rejects.toThrow('both');
		expect(crashed).toHaveLength(2);
	});
});

describe('with statements of 5 ms, a room', () => {
	async function withRoom(test: (rooms: Rooms, cluster: TestCluster, table: Table) => Promise<void>): Promise<void> {
		const { createRooms } = await loadRecipe();
		await runCluster({ onWarning: () => undefined }, async (cluster) => {
			const table = new MemoryTable();
			const slow = through(table, (statement) => statement().finally(() => cluster.sleep(5)));
			const rooms = createRooms(await cluster.start({ name: 'a' }), slow, 1, ...simulatedTime(cluster));
			await test(rooms, cluster, table);
		});
	}

	const edit = (rooms: Rooms, i: number) => rooms.edit('x', { player: `${i}`, move: 'e4' }, `${i}`);

	it('answers 300 simultaneous reads, and each sees the edits that were called before it', () =>
		withRoom(async (rooms) => {
			const reads = Array.from({ length: 300 }, (_, i) => {
				if (i % 100 === 0) void edit(rooms, i);
				return rooms.read('x');
			});
			const versions = (await Promise.all(reads)).map(({ version }) => version);
			expect(versions).toEqual(reads.map((_, i) => 1 + Math.floor(i / 100)));
		}));

	it('does not answer a read from a statement that began before the edit of another owner', () =>
		withRoom(async (rooms, cluster, table) => {
			const first = rooms.read('x');
			await cluster.sleep(3);
			await table.save('x', { version: 1, state: { moves: [] } }, 'other', 'accepted');
			expect(await Promise.all([first, rooms.read('x')])).toMatchObject([{ version: 0 }, { version: 1 }]);
		}));

	it('stores about 100 of 150 simultaneous edits, and rejects the others', () =>
		withRoom(async (rooms) => {
			const results = await Promise.allSettled(Array.from({ length: 150 }, (_, i) => edit(rooms, i)));
			const stored = results.filter(({ status }) => status === 'fulfilled').length;
			expect(stored).toBeCloseTo(100, -1);
			expect(await rooms.read('x')).toMatchObject({ version: stored });
		}));
});
