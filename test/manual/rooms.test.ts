// The recipe for state that changes, with real processes and PostgreSQL.

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { seededRandom } from '../../src/base/index.ts';
import { agree, at, start as startNode } from '../support/mesh.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { through } from './memory-table.ts';
import { hasPostgres, type Postgres, startPostgres } from './postgres.ts';
import { type Room, RoomHistory, type Rooms } from './room-history.ts';
import { loadRecipe, type Table } from './rooms-recipe.ts';
import { buildService, type Service } from './service.ts';

const WITHIN_MS = 60_000;

function roomsOf(service: Service): Rooms {
	const call = async <Result>(command: string, ...args: unknown[]): Promise<Result> =>
		(await service.call<Result | null>(command, ...args)) ?? Promise.reject(new Error(`${command} has failed`));
	return { read: (id) => call('read', id), edit: (...args) => call('edit', ...args) };
}

const roomAt = (version: number, move = 'e4'): Room => ({ version, state: { moves: [{ player: 'ada', move }] } });

describe.runIf(hasPackages('the recipe for rooms', 'pg') && hasPostgres())('rooms in PostgreSQL', () => {
	let postgres: Postgres;
	let table: Table;

	beforeAll(async () => {
		const { SCHEMA, createTable } = await loadRecipe();
		postgres = await startPostgres();
		await postgres.pool.query(SCHEMA);
		table = createTable(postgres.pool);
	});

	beforeEach(() => postgres.pool.query('TRUNCATE rooms, operations'));
	afterAll(() => postgres?.stop());

	it('are created and changed by one of several simultaneous writers, whose operation alone is stored', async () => {
		for (const version of [1, 2]) {
			const operations = [...'abcde'].map((writer) => `${writer}${version}`);
			const saved = await Promise.all(operations.map((id) => table.save('x', roomAt(version, id), id, 'accepted')));
			expect(saved.filter(Boolean)).toHaveLength(1);
			const found = await Promise.all(operations.map((id) => table.findOperation('x', id)));
			expect(found).toEqual(saved.map((isSaved) => (isSaved ? { result: 'accepted' } : undefined)));
			expect(await table.loadIfChanged('x', version - 1)).toEqual(roomAt(version, operations[saved.indexOf(true)]));
		}
	});

	it('are not changed by an operation that they have stored, although another room is', async () => {
		await table.save('x', roomAt(1), 'first', 'accepted');
		expect(await table.save('x', roomAt(2), 'first', 'accepted')).toBe(false);
		expect(await table.loadIfChanged('x', 1)).toBeUndefined();
		expect(await table.findOperation('y', 'first')).toBeUndefined();
		expect(await table.save('y', roomAt(1), 'first', 'accepted')).toBe(true);
	});

	it('are loaded as they were saved, with the order of their keys and any character', async () => {
		const state = { moves: [], seats: { maria: '\u0000', bob: '\ud800' } };
		await table.save('x', { version: 1, state }, 'first', 'accepted');
		expect(JSON.stringify((await table.loadIfChanged('x', 0))?.state)).toBe(JSON.stringify(state));
	});

	it('answer a burst of reads that would not fit into their queue one by one', async () => {
		const { createRooms } = await loadRecipe();
		const distant = through(table, (statement) => postgres.pool.query('SELECT pg_sleep(0.005)').then(statement));
		const a = await startNode('a');
		const nodes = [a, await startNode('b', { seeds: [at(a)] }), await startNode('c', { seeds: [at(a)] })];
		const services = nodes.map((mesh) => createRooms(mesh, distant));
		await agree(nodes, 'a b c');
		await services[0]!.edit('x', { player: 'ada', move: 'e4' }, 'first');
		const reads = Array.from({ length: 300 }, (_, i) => services[i % 3]!.read('x'));
		expect(await Promise.all(reads)).toEqual(reads.map(() => roomAt(1)));
	});

	it('stay correct through a pause, a kill and a restart of real processes', { timeout: 240_000 }, async () => {
		const start = await buildService('test/manual/services/rooms.ts');
		const a = await start({ name: 'a' }, postgres.env);
		const join = (name: string) => start({ name, seeds: [a.address] }, postgres.env);
		const [b, c] = await Promise.all([join('b'), join('c')]);
		const history = new RoomHistory(seededRandom(1));
		let callers = [a, b, c];

		/** Keeps calling until `a` sees the member in one of the states, and then for some more calls. */
		async function playUntil(name: string, ...states: string[]): Promise<void> {
			const round = () => Promise.all([...callers, ...callers, ...callers].map((each) => history.call(roomsOf(each))));
			const hasState = async () => states.includes(await a.call('stateOf', name));
			await until(`${name} is ${states}`, () => round().then(hasState), WITHIN_MS);
			const enough = history.answered + 60;
			await until('calls are answered', () => round().then(() => history.answered >= enough), WITHIN_MS);
		}

		await playUntil('b', 'alive');
		b.running.signal('SIGSTOP');
		callers = [a, c];
		await playUntil('b', 'suspect', 'dead');
		b.running.signal('SIGCONT');
		callers = [a, b];
		await playUntil('b', 'alive');
		c.running.signal('SIGKILL');
		await playUntil('c', 'dead');
		callers = [a, await join('c')];
		await playUntil('c', 'alive');
		// The keys of b go to members that still have the copies from its pause.
		b.running.signal('SIGTERM');
		await playUntil('b', 'left', 'dead');

		await history.settle(roomsOf(a));
		const { rows } = await postgres.pool.query('SELECT * FROM rooms');
		expect(rows.length).toBeGreaterThan(6);
		expect(history.violations(new Map(rows.map((row) => [row.id as string, row as unknown as Room])))).toEqual([]);
	});
});
