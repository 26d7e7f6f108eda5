// Runs the recipe for a lock with fencing tokens against PostgreSQL.

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { buildRecipe } from '../support/recipes.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { hasPostgres, type Pool, type Postgres, startPostgres } from './postgres.ts';

interface Recipe {
	readonly SCHEMA: string;
	withLock(pool: Pool, name: string, work: (token: string) => Promise<unknown>): Promise<void>;
	writeInvoices(pool: Pool, token: string): Promise<unknown>;
	scheduleInvoices(mesh: Mesh, pool: Pool, periodMs: number): void;
}

describe.runIf(hasPackages('the lock recipe', 'pg') && hasPostgres())('the lock', () => {
	let postgres: Postgres;
	let pool: Pool;
	let recipe: Recipe;
	const locked = (work: (token: string) => Promise<unknown>) => recipe.withLock(pool, 'invoices', work);
	const unwritten = async () => (await pool.query('SELECT FROM invoices WHERE NOT written')).rows.length;
	const addInvoice = () => pool.query('INSERT INTO invoices VALUES (false)');
	const expire = () => pool.query('UPDATE locks SET until = now()');

	beforeAll(async () => {
		recipe = await import(await buildRecipe('examples/recipes/postgres-lock.ts'));
		postgres = await startPostgres();
		pool = postgres.pool;
		await pool.query(`${recipe.SCHEMA}; CREATE TABLE invoices (written boolean)`);
	});

	beforeEach(() => pool.query('TRUNCATE locks, invoices'));
	afterAll(() => postgres?.stop());

	it('is acquired without a row, and released after each scheduled run', async () => {
		await using mesh = await createMesh({ name: 'a', bindHost: '127.0.0.1', port: 0 });
		recipe.scheduleInvoices(mesh, pool, 200);
		for (const run of [1, 2]) {
			await addInvoice();
			await until(`run ${run} has written the invoice`, async () => (await unwritten()) === 0);
		}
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
		await addInvoice();
		let successor: Promise<void> | undefined;
		const paused = locked(async (token) => {
			await expire();
			await new Promise((acquired) => {
				successor = locked(async (newer) => {
					acquired(undefined);
					await expect(paused).rejects.toThrow('the lock invoices has a newer token than 1');
					expect(await unwritten()).toBe(1);
					await expect(locked(async () => {})).rejects.toThrow('another run holds the lock invoices');
					await recipe.writeInvoices(pool, newer);
				});
			});
			await recipe.writeInvoices(pool, token);
		});
		await Promise.allSettled([paused]);
		await successor;
		expect(await unwritten()).toBe(0);
	});
});
