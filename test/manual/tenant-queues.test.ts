// Runs the recipe for the queues of tenants in several processes against PostgreSQL, while rows keep arriving.

import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { JobStatus } from '../../src/status/job-status.ts';
import { buildRecipe } from '../support/recipes.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { hasPostgres, type Postgres, startPostgres } from './postgres.ts';
import { buildService, type Service } from './service.ts';

const TENANTS = Array.from({ length: 12 }, (_, i) => `t${i}`);

let postgres: Postgres;
let startService: Awaited<ReturnType<typeof buildService>>;

const rowsOf = async (text: string) => (await postgres.pool.query(text)).rows;
const jobsOf = (service: Service) => service.call<JobStatus[]>('jobs');
const addTenants = (...ids: string[]) => rowsOf(`INSERT INTO tenants SELECT unnest('{${ids}}'::text[])`);

function start(name: string, seed?: Service): Promise<Service> {
	return startService({ name, seeds: seed && [seed.address] }, postgres.env);
}

/** Adds a row for each tenant that matches, and a copy to the table `sent`. */
function enqueue(payload: string, pattern = '%'): Promise<unknown> {
	return rowsOf(`WITH added AS (
		INSERT INTO queue (tenant, payload) SELECT id, '"${payload}"' FROM tenants WHERE id LIKE '${pattern}' RETURNING tenant, id
	) INSERT INTO sent SELECT * FROM added`);
}

/** Keeps a few rows in each queue of `TENANTS`, so that their consumers are always busy. Returns a function that stops. */
function produce(): () => Promise<unknown> {
	let isStopped = false;
	async function refill(): Promise<boolean> {
		const short = await rowsOf(
			"SELECT id FROM tenants WHERE id LIKE 't%' AND (SELECT count(*) FROM queue WHERE tenant = tenants.id) < 5",
		);
		for (const { id } of short) for (let i = 0; i < 5; i++) await enqueue('work', `${id}`);
		return isStopped;
	}
	const stopped = until('the producer is stopped', refill, 300_000);
	const stop = async (): Promise<void> => {
		isStopped = true;
		await stopped;
	};
	onTestFinished(stop);
	return stop;
}

/** Waits until each of the services runs some jobs, and together they run one for each of the tenants. */
async function divided(tenants: readonly string[], ...services: Service[]): Promise<void> {
	const expected = tenants.map((tenant) => `tenant:${tenant}`).sort();
	await until('each tenant has one consumer', async () => {
		const jobs = await Promise.all(services.map(jobsOf));
		const running = jobs.map((list) => list.filter(({ state }) => state === 'running').map(({ key }) => key));
		const haveAll = jobs.every((list) => list.length === tenants.length);
		return haveAll && running.every((keys) => keys.length > 0) && `${running.flat().sort()}` === `${expected}`;
	});
}

/** Expects that each row was delivered, and for the first time in its order. Resolves to the tenant of each repetition. */
async function expectAllInOrder(): Promise<unknown[]> {
	await until('the queues are empty', async () => (await rowsOf('SELECT FROM queue LIMIT 1')).length === 0);
	const firsts = await rowsOf('SELECT tenant, id FROM deliveries GROUP BY tenant, id ORDER BY tenant, min(seq)');
	expect(firsts).toEqual(await rowsOf('SELECT tenant, id FROM sent ORDER BY tenant, id'));
	const repeated = await rowsOf(
		'SELECT tenant FROM deliveries WHERE seq NOT IN (SELECT min(seq) FROM deliveries GROUP BY id)',
	);
	return repeated.map(({ tenant }) => tenant);
}

describe.runIf(hasPackages('the recipe for tenants', 'pg') && hasPostgres())('the queues of tenants', () => {
	beforeAll(async () => {
		const { SCHEMA } = await import(await buildRecipe('examples/recipes/tenant-queues.ts'));
		startService = await buildService('test/manual/services/tenant-queues.ts');
		postgres = await startPostgres();
		await rowsOf(`${SCHEMA};
			CREATE TABLE sent (tenant text, id bigint);
			CREATE TABLE deliveries (seq serial, tenant text, id bigint, member text);
			CREATE INDEX ON deliveries (id)`);
	});

	beforeEach(() => rowsOf('TRUNCATE tenants, queue, sent, deliveries').then(() => addTenants(...TENANTS)));
	afterAll(() => postgres?.stop());

	it('deliver each row once and in order, while tenants come and go, and processes join and leave', async () => {
		const stop = produce();
		const a = await start('a');
		await divided(TENANTS, a);
		const b = await start('b', a);
		await addTenants('guest');
		await enqueue('work', 'guest');
		await divided([...TENANTS, 'guest'], a, b);

		await until(
			'the guest is served',
			async () => (await rowsOf("SELECT FROM queue WHERE tenant = 'guest'")).length === 0,
		);
		await rowsOf("DELETE FROM tenants WHERE id = 'guest'");
		const c = await start('c', a);
		await divided(TENANTS, a, b, c);

		await addTenants('guest');
		await enqueue('work', 'guest');
		expect(await a.running.end('SIGTERM')).toBe(0);
		await divided([...TENANTS, 'guest'], b, c);
		await stop();
		expect(await expectAllInOrder()).toEqual([]);
		expect([a, b, c].map(({ running }) => running.printed)).toEqual(['', '', '']);
	});

	it('repeat at most one row of each tenant after a crash, including the row in progress', async () => {
		const a = await start('a');
		const [b, c] = [await start('b', a), await start('c', a)];
		await divided(TENANTS, a, b, c);
		const tenant = (await jobsOf(c)).find(({ owner }) => owner === 'a')!.key.replace('tenant:', '');
		await enqueue('hang', tenant);
		await until('its delivery has begun', async () => (await rowsOf('SELECT FROM deliveries')).length);
		const stop = produce();
		await until('the others are busy', async () => (await rowsOf('SELECT FROM deliveries')).length > 50);

		await a.running.end('SIGKILL');
		await divided(TENANTS, b, c);
		await stop();
		const repeated = await expectAllInOrder();
		expect(repeated).toContain(tenant);
		expect(repeated).toEqual([...new Set(repeated)]);
	});

	it('move away from a paused process, and lose no row when it returns', async () => {
		const a = await start('a');
		const [b, c] = [await start('b', a), await start('c', a)];
		const stop = produce();
		await divided(TENANTS, a, b, c);
		a.running.signal('SIGSTOP');
		await divided(TENANTS, b, c);
		a.running.signal('SIGCONT');
		await divided(TENANTS, a, b, c);
		await stop();
		await expectAllInOrder();
	});

	it('retry a delivery that throws before they deliver the next row', async () => {
		for (const payload of ['work', 'fail', 'work']) await enqueue(payload, 't0');
		const a = await start('a');
		expect(await expectAllInOrder()).toEqual(['t0']);
		const ids = (await rowsOf('SELECT id FROM deliveries ORDER BY seq')).map(({ id }) => Number(id));
		expect(ids).toEqual([...ids].sort((x, y) => x - y));
		expect(a.running.printed).toContain('the receiver is down');
	});
});
