// Runs the recipe for a lock with fencing tokens and unique due times against PostgreSQL.

import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { buildRecipe } from '../support/recipes.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { hasPostgres, type Pool, type Postgres, startPostgres } from './postgres.ts';

interface Recipe {
	readonly SCHEMA: string;
	withLock(pool: Pool, name: string, work: (token: string) => Promise<unknown>): Promise<void>;
	writeInvoices(pool: Pool, token: string, dueAt: Date): Promise<unknown>;
	scheduleInvoices(mesh: Mesh, pool: Pool, periodMs: number): void;
}

/**
 * Two of three members with a quorum of 2 run a due time in a partition. Then the voter restarts on the side of the third.
 * Resolves to the due time of each run.
 */
async function runsAroundRestart(): Promise<Date[]> {
	const names = ['a', 'b', 'c'];
	const dueTimes: Date[] = [];
	await runCluster({ onWarning() {} }, async (cluster) => {
		for (const name of names) {
			await cluster.start({ name, seeds: names }, (mesh) => {
				mesh.schedule('invoices', 60_000, ({ dueAt }) => dueTimes.push(dueAt), { quorum: 2 });
			});
		}
		await cluster.sleep(55_000);
		const owner = cluster.node('a').ring.owner('invoices')!;
		const [voter, third] = names.filter((name) => name !== owner) as [string, string];
		cluster.partition([owner, voter], third);
		await cluster.until(() => dueTimes.length === 1);
		cluster.heal();
		cluster.partition(owner, [voter, third]);
		await cluster.restart(voter);
		await cluster.until(() => dueTimes.length === 2);
	});
	return dueTimes;
}

describe.runIf(hasPackages('the lock recipe', 'pg') && hasPostgres())('the lock', () => {
	let postgres: Postgres;
	let pool: Pool;
	let recipe: Recipe;
	const locked = (work: (token: string) => Promise<unknown>) => recipe.withLock(pool, 'invoices', work);
	const invoices = async () => (await pool.query('SELECT FROM invoices')).rows.length;
	const expire = () => pool.query('UPDATE locks SET until = now()');

	beforeAll(async () => {
		recipe = await import(await buildRecipe('examples/recipes/postgres-lock.ts'));
		postgres = await startPostgres();
		pool = postgres.pool;
		await pool.query(`${recipe.SCHEMA};
			CREATE TABLE customers AS SELECT 1 AS id;
			CREATE TABLE invoices (customer integer, due_at timestamptz)`);
	});

	beforeEach(() => pool.query('TRUNCATE locks, runs, invoices'));
	afterAll(() => postgres?.stop());

	it('is acquired without a row, and released after each scheduled run', async () => {
		await using mesh = await createMesh({ name: 'a', bindHost: '127.0.0.1', port: 0 });
		recipe.scheduleInvoices(mesh, pool, 200);
		await until('two runs have written an invoice', async () => (await invoices()) >= 2);
		// A run that is still in flight would write during the next test.
		await mesh.drain();
	});

	it('writes one invoice for a due time that runs twice in spite of a quorum', async () => {
		const dueTimes = await runsAroundRestart();
		expect(dueTimes[1]).toEqual(dueTimes[0]);
		// Simulated time does not wait for the database, so the recipe gets these runs afterwards.
		const schedule = vi.fn();
		recipe.scheduleInvoices({ schedule } as Partial<Mesh> as Mesh, pool, 60_000);
		const [, , run] = schedule.mock.calls[0]!;
		for (const dueAt of dueTimes) await run({ dueAt });
		expect(await invoices()).toBe(1);
	});

	it('expires by itself if the database was down when a run released it', async () => {
		const failing = {
			query: (text: string, ...values: []) =>
				text.startsWith('UPDATE locks') ? Promise.reject(new Error('no connection')) : pool.query(text, ...values),
		};
		await using mesh = await createMesh({ name: 'a', bindHost: '127.0.0.1', port: 0, onWarning() {} });
		recipe.scheduleInvoices(mesh, failing as Pool, 200);
		await until('two runs have written an invoice', async () => (await invoices()) >= 2);
		await mesh.drain();
	});

	it('is released after a run that throws', async () => {
		await expect(locked(() => Promise.reject(new Error('no paper')))).rejects.toThrow('no paper');
		await locked(async (token) => expect(token).toBe('2'));
	});

	it('admits one of several simultaneous runs, and rejects the others', async () => {
		let rejected = 0;
		const run = () => locked(() => until('the others are rejected', () => rejected === 4)).catch(() => rejected++);
		await Promise.all(Array.from({ length: 5 }, run));
		expect(rejected).toBe(4);
	});

	it('rejects the write of a holder that was replaced, which also cannot release the lock of its successor', async () => {
		const dueAt = new Date(0);
		let successor: Promise<void> | undefined;
		const paused = locked(async (token) => {
			await expire();
			await new Promise((acquired) => {
				successor = locked(async (newer) => {
					acquired(undefined);
					await expect(paused).rejects.toThrow('the lock invoices has a newer token than 1');
					expect(await invoices()).toBe(0);
					await expect(locked(async () => {})).rejects.toThrow('another run holds the lock invoices');
					await recipe.writeInvoices(pool, newer, dueAt);
				});
			});
			await recipe.writeInvoices(pool, token, dueAt);
		});
		await Promise.allSettled([paused]);
		await successor;
		expect(await invoices()).toBe(1);
	});
});
