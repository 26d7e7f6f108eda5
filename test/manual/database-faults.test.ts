// The services of the manual survive a PostgreSQL that ends their connections, or that keeps their statements waiting.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { outcomeOf } from '../support/balancer.ts';
import { freePort } from '../support/ports.ts';
import { buildRecipe } from '../support/recipes.ts';
import { runInTest } from '../support/run-in-test.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { poolOptionsIn } from './pool-options.ts';
import { hasPostgres, type Postgres, startPostgres } from './postgres.ts';

const SERVICES = ['examples/recipes/node-http.ts', 'examples/recipes/by-hand.ts', 'examples/recipes/nest-lifecycle.ts'];

it.each(SERVICES)('%s has the pool of docs/guide/lifecycle.md', (recipe) => {
	expect(poolOptionsIn(recipe)).toEqual(poolOptionsIn('docs/guide/lifecycle.md'));
});

describe.runIf(hasPackages('the lifecycle recipes', 'pg', '@nestjs/core') && hasPostgres())('with PostgreSQL', () => {
	let postgres: Postgres;

	beforeAll(async () => {
		postgres = await startPostgres();
		await postgres.pool.query("CREATE TABLE products AS SELECT 'tea' AS id, 250 AS price");
	});

	afterAll(() => postgres?.stop());

	it.each(SERVICES)('%s answers again after its idle connections were ended, as in a restart', async (recipe) => {
		const [port, gossipPort] = [await freePort(), await freePort()];
		const env = { ...postgres.env, NAME: 'shop', PGAPPNAME: recipe, PORT: `${port}`, GOSSIP_PORT: `${gossipPort}` };
		const service = runInTest(process.execPath, [await buildRecipe(recipe)], { env });
		const answers = async () => (await outcomeOf(`http://127.0.0.1:${port}/tea`)).text === '{"price":250}';
		await until('it answers', answers, 60_000);
		await postgres.pool.query(
			`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = '${recipe}'`,
		);
		await until('it logs the error', () => service.printed.includes('terminating connection'));
		await until('it answers again', answers);
	});

	it.each(['docs/services/state.md', 'docs/guide/lifecycle.md'])(
		'the pool of %s leaves no statement on the server that waits for a lock',
		async (page) => {
			const [pool, migration] = [postgres.connect(poolOptionsIn(page)), postgres.connect({ idleTimeoutMillis: 0 })];
			try {
				await migration.query('BEGIN; LOCK TABLE products');
				await expect(pool.query('SELECT FROM products')).rejects.toThrow('timeout');
				const waiting = () => postgres.pool.query('SELECT FROM pg_locks WHERE NOT granted');
				await until('no statement waits', async () => (await waiting()).rows.length === 0);
			} finally {
				await Promise.all([pool.end(), migration.end()]);
			}
		},
	);
});
