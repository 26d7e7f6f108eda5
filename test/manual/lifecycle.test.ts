// Runs the recipes for the start and shutdown order under load, with PostgreSQL as their database.

import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Balancer, DRAIN_MS, outcomeOf } from '../support/balancer.ts';
import { freePort } from '../support/ports.ts';
import { buildRecipe } from '../support/recipes.ts';
import { Running } from '../support/running.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { failuresOf, underLoad } from './load.ts';
import { hasPostgres, type Postgres, startPostgres } from './postgres.ts';

describe.runIf(hasPackages('the lifecycle recipes', 'pg', '@nestjs/core') && hasPostgres())('a replacement', () => {
	let postgres: Postgres;

	beforeAll(async () => {
		postgres = await startPostgres();
		// A price takes 50 ms, so that requests are in flight at every step. Those from 50 on take 2 s, which is longer
		// than the drain, and so does the first query of the new process.
		await postgres.pool.query(`
			CREATE VIEW products AS SELECT id::text, 100 + length(pg_sleep(CASE
				WHEN id >= 50 OR current_setting('application_name') = 'new' AND current_query() LIKE '%LIMIT 1' THEN 2
				ELSE 0.05 END)::text) AS price
			FROM generate_series(0, 55) AS id`);
	});

	afterAll(() => postgres?.stop());

	it.each([
		'examples/recipes/node-http.ts',
		'examples/recipes/by-hand.ts',
		'examples/recipes/nest-lifecycle.ts',
		'test/manual/services/without-drain.ts',
	])('of %s by a process that starts slowly fails no request, and both exit by themselves', async (recipe) => {
		const program = await buildRecipe(recipe);
		const [oldPort, newPort, seed] = [await freePort(), await freePort(), await freePort()];
		using balancer = new Balancer<{ url: string }>();
		async function start(NAME: string, port: number, gossipPort: number): Promise<Running> {
			const ports = { PORT: `${port}`, GOSSIP_PORT: `${gossipPort}`, MESH_SEEDS: `127.0.0.1:${seed}` };
			const env = { ...postgres.env, ...ports, NAME, PGAPPNAME: NAME, DRAIN_MS: `${DRAIN_MS}` };
			const running = new Running(process.execPath, [program], { env, title: NAME });
			onTestFinished(async () => void (await running.end()));
			await balancer.add({ url: `http://127.0.0.1:${port}` });
			return running;
		}
		async function stop(running: Running, port: number): Promise<void> {
			const isCurrent = recipe.startsWith('examples');
			// A connection that never ends, and a second signal.
			const silent = isCurrent ? connect(port, '127.0.0.1').on('error', () => undefined) : undefined;
			onTestFinished(() => void silent?.destroy());
			running.signal('SIGTERM');
			if (isCurrent) {
				await until('it drains', async () => (await outcomeOf(`http://127.0.0.1:${port}/readyz`)).status !== 200);
				running.signal('SIGTERM');
			}
			await until('the process exits', () => running.child.exitCode !== null);
			expect([await running.closed, running.printed]).toEqual([0, '']);
		}

		const old = await start('old', oldPort, seed);
		let replacement: Running | undefined;
		const outcomes = await underLoad(
			() => balancer.next()?.url,
			async () => {
				replacement = await start('new', newPort, await freePort());
				const slow = [50, 51, 52, 53, 54, 55].map((id) => outcomeOf(`http://127.0.0.1:${oldPort}/${id}`));
				await stop(old, oldPort);
				expect(failuresOf(await Promise.all(slow))).toEqual({});
			},
		);
		expect(failuresOf(outcomes)).toEqual({});
		expect(new Set(outcomes.map(({ text }) => text))).toEqual(new Set(['{"price":100}']));
		await stop(replacement!, newPort);
	});
});
