// The recipe for state that changes, under random faults in simulated time. LONGBOW_ROOM_SEEDS sets the number of runs.

import { describe, expect, it, vi } from 'vitest';
import { type Random, randomBelow, seededRandom } from '../../src/base/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { MemoryTable, through } from './memory-table.ts';
import { RoomHistory, type Rooms } from './room-history.ts';
import { loadRecipe, type Mutation, type Recipe, simulatedTime, type Table } from './rooms-recipe.ts';

const SEEDS = Array.from({ length: Number(process.env.LONGBOW_ROOM_SEEDS ?? 3) }, (_, i) => i + 1);

/** Processes that each serve rooms and call them all the time. */
class Service {
	readonly table = new MemoryTable();
	readonly history: RoomHistory;
	readonly rooms = new Map<string, Rooms>();
	isUnderLoad = true;
	/** What each statement takes in addition. */
	slownessMs = 0;
	readonly #cluster: TestCluster;
	readonly #recipe: Recipe;
	readonly #random: Random;
	#started = 0;

	constructor(cluster: TestCluster, recipe: Recipe, seed: number) {
		this.#cluster = cluster;
		this.#recipe = recipe;
		this.#random = seededRandom(seed);
		this.history = new RoomHistory(this.#random);
	}

	get names(): string[] {
		return this.#cluster.nodes.map(({ name }) => name);
	}

	below(limit: number): number {
		return randomBelow(this.#random, limit);
	}

	anyName(): string {
		return this.names[this.below(this.names.length)]!;
	}

	async start(): Promise<void> {
		const name = `game-${this.#started++}`;
		await this.#cluster.start({ name }, (mesh, { sleep }) => {
			const rooms = this.#recipe.createRooms(
				mesh,
				this.#connect(sleep),
				5,
				() => this.#cluster.now,
				() => sleep(300),
			);
			this.rooms.set(name, rooms);
			return this.#play(rooms, sleep, () => this.#cluster.nodes.includes(mesh));
		});
	}

	async stop(name: string): Promise<void> {
		await this.#cluster.node(name).drain();
		await this.#cluster.node(name).leave();
	}

	async #play(rooms: Rooms, sleep: (ms: number) => Promise<void>, isRunning: () => boolean): Promise<void> {
		while (this.isUnderLoad && isRunning()) {
			void this.history.call(rooms);
			await sleep(this.below(200));
		}
	}

	/** A statement takes time in both directions. Some fail, and of those some have committed, or commit later. */
	#connect(sleep: (ms: number) => Promise<void>): Table {
		const run = async <Result>(statement: () => Promise<Result>): Promise<Result> => {
			await sleep(1 + this.below(10) + this.slownessMs);
			const fault = this.isUnderLoad ? this.below(100) : undefined;
			if (fault === 0) throw new Error('no connection');
			if (fault === 1) {
				void this.#cluster.sleep(this.below(3_000)).then(statement);
				throw new Error('timeout');
			}
			const result = await statement();
			await sleep(1 + this.below(10));
			if (fault === 2) throw new Error('connection reset');
			return result;
		};
		return through(this.table, run);
	}
}

const FAULTS: readonly ((service: Service, cluster: TestCluster) => Promise<unknown>)[] = [
	async function rollingRestart(service, cluster) {
		for (const name of service.names) {
			await service.stop(name);
			await (await cluster.restart(name)).ready();
		}
	},
	async function scaling(service, cluster) {
		await Promise.all([service.start(), service.start()]);
		await cluster.sleep(service.below(4_000));
		for (let left = 0; left < 2; left++) await service.stop(service.anyName());
	},
	async function kill(service, cluster) {
		const name = service.anyName();
		cluster[service.below(2) ? 'kill' : 'vanish'](name);
		await cluster.sleep(service.below(8_000));
		await cluster.restart(name);
	},
	(service, cluster) => pause(cluster, service.anyName(), 1_000 + service.below(4_000)),
	(service, cluster) => pause(cluster, service.anyName(), 5_000 + service.below(25_001)),
	async function partition(service, cluster) {
		const side = [...new Set([service.anyName(), service.anyName()])];
		const others = service.names.filter((name) => !side.includes(name));
		cluster.partition(side, others, { oneWay: service.below(4) === 0 });
		await cluster.sleep(1_000 + service.below(15_000));
		cluster.heal();
	},
	// A room gets about seven calls a second, which is at least twice what it can then serve.
	async function overload(service, cluster) {
		service.slownessMs = 300 + service.below(1_200);
		await cluster.sleep(2_000 + service.below(6_000));
		service.slownessMs = 0;
	},
];

async function pause(cluster: TestCluster, name: string, ms: number): Promise<void> {
	cluster.pause(name);
	await cluster.sleep(ms);
	cluster.resume(name);
}

/** Causes each fault once, in a random order. */
function violationsOf(recipe: Recipe, seed: number): Promise<string[]> {
	return runCluster({ seed, onWarning: () => undefined }, async (cluster) => {
		const service = new Service(cluster, recipe, seed);
		for (let i = 0; i < 4; i++) await service.start();
		for (const faults = [...FAULTS]; faults.length > 0;) {
			await cluster.sleep(service.below(3_000));
			await faults.splice(service.below(faults.length), 1)[0]!(service, cluster);
		}
		service.isUnderLoad = false;
		await cluster.sleep(10_000);
		await service.history.settle(service.rooms.get(service.anyName())!);
		expect(service.history.answered).toBeGreaterThan(500);
		return service.history.violations(service.table.rooms);
	});
}

describe('rooms under restarts, scaling, kills, pauses, partitions and failing statements', () => {
	it.each(SEEDS)('lose no edit, apply none twice, and give no stale answer with seed %i', async (seed) => {
		expect(await violationsOf(await loadRecipe(), seed)).toEqual([]);
	});

	const SAVE = 'if (await table.save(call.id, next, call.operation, result))';
	it.each<[string, string, Mutation]>([
		[
			'the version check of a write',
			'lost edit',
			[SAVE, `next.version = 1 + ((await table.loadIfChanged(call.id, 0))?.version ?? 0); ${SAVE}`],
		],
		[
			'the version check of a read',
			'stale read',
			['return refresh()', 'return copy.room.version ? copy.room : refresh()'],
		],
		[
			'the version check of a rejection',
			'wrong rejection',
			[SAVE, `if (result !== 'accepted') return { result }; ${SAVE}`],
		],
		['the operation id', 'edit applied twice', ['next, call.operation,', 'next, next.version,']],
	])('without %s show the error: %s', async (_, violation, mutation) => {
		const recipe = await loadRecipe(mutation);
		let seed = 1;
		while (!(await violationsOf(recipe, seed)).includes(violation)) expect(++seed).toBeLessThan(10);
	});
});

describe('the owner of rooms', () => {
	const move = (player: string) => ({ player, move: 'e4' });

	async function withRooms(test: (rooms: Rooms, table: MemoryTable) => Promise<void>): Promise<void> {
		const { createRooms } = await loadRecipe();
		const table = new MemoryTable();
		await runCluster({}, async (cluster) => {
			const mesh = await cluster.start({ name: 'a' });
			await test(createRooms(mesh, table, 2, ...simulatedTime(cluster)), table);
		});
	}

	it('needs one statement for each of many simultaneous edits', () =>
		withRooms(async (rooms, table) => {
			const save = vi.spyOn(table, 'save');
			await Promise.all([...'abcdefghij'].map((player) => rooms.edit('x', move(player), player)));
			expect(save).toHaveBeenCalledTimes(10);
			expect((await rooms.read('x')).state.moves).toHaveLength(10);
		}));

	it('drops the least recently used copy at its size limit', () =>
		withRooms(async (rooms, table) => {
			for (const id of 'xyxz') await rooms.edit(id, move('ada'), 'first');
			const load = vi.spyOn(table, 'loadIfChanged');
			for (const id of 'xy') await rooms.read(id);
			expect(load.mock.calls.join(' ')).toBe('x,1 y,0');
		}));

	it('continues with the state that JSON keeps, as the next owner would', async () => {
		const rules = 'const seen = typeof state.endsAt; state.endsAt = new Date(0); return seen;';
		const { createRooms } = await loadRecipe(["return 'accepted';", rules]);
		await runCluster({}, async (cluster) => {
			const rooms = createRooms(await cluster.start({ name: 'a' }), new MemoryTable());
			await rooms.edit('x', move('ada'), 'first');
			expect(await rooms.edit('x', move('bob'), 'second')).toEqual({ result: 'string' });
		});
	});

	it('gives up an edit that always conflicts, and then serves the room again', () =>
		withRooms(async (rooms, table) => {
			const save = vi.spyOn(table, 'save').mockResolvedValue(false);
			await expect(rooms.edit('x', move('ada'), 'first')).rejects.toThrow('other members keep changing the room x');
			expect(save).toHaveBeenCalledTimes(15);
			expect(await rooms.read('x')).toEqual({ version: 0, state: { moves: [] } });
		}));
});
