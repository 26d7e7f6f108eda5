// One consumer for each tenant's queue in PostgreSQL, while tenants come and go, and processes join, leave and crash.
//
// Run the SQL in `SCHEMA` once. In every process, await `serveTenants` right after `createMesh`, and pass the function
// that it returns to `runService` as `close`. Give the pool timeouts, as node-http.ts does.
//
// A row is deleted only after its delivery, and the next one is read only then. So no row is lost, and the rows of a
// tenant are first delivered in their order. A crash can repeat one row of each tenant. After a pause or in a
// partition, a tenant can have two consumers, and a repeated row can arrive after later ones. Let the receiver ignore
// an `id` that it has seen.
//
// Rows that concurrent transactions insert for one tenant can become visible in another order than that of their ids.
// If that matters, lock the tenant's row before each insert.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Mesh } from 'longbow-mesh';
import type { Pool } from 'pg';

// The foreign key keeps you from deleting a tenant whose queue still has rows.
export const SCHEMA = `
	CREATE TABLE tenants (id text PRIMARY KEY);
	CREATE TABLE queue (
		tenant text REFERENCES tenants,
		id bigint GENERATED ALWAYS AS IDENTITY,
		payload jsonb NOT NULL,
		PRIMARY KEY (tenant, id)
	)`;

/** Each process reads the tenants this often, and each idle consumer its queue. */
const POLL_MS = 1_000;

export interface Row {
	readonly tenant: string;
	readonly id: string;
	readonly payload: unknown;
}

/**
 * Gets no signal, because an interrupted delivery would be repeated. Give it a timeout of 10 s or less instead, so that
 * it ends within a hand-over. If it throws, the job restarts with the same row, and the tenant's later rows wait.
 */
type Deliver = (row: Row) => Promise<unknown>;

/** Resolves when the jobs of the present tenants are registered, to a function that stops following the table. */
export async function serveTenants(mesh: Mesh, pool: Pool, deliver: Deliver): Promise<() => void> {
	const jobs = new Map<string, () => void>();

	async function consume(tenant: string, signal: AbortSignal): Promise<void> {
		while (!signal.aborted) {
			const { rows } = await pool.query<Row>('SELECT * FROM queue WHERE tenant = $1 ORDER BY id LIMIT 1', [tenant]);
			if (rows[0]) {
				await deliver(rows[0]);
				await pool.query('DELETE FROM queue WHERE tenant = $1 AND id = $2', [tenant, rows[0].id]);
			} else await sleep(POLL_MS, undefined, { signal });
		}
	}

	async function followTenants(): Promise<void> {
		const { rows } = await pool.query<{ id: string }>('SELECT id FROM tenants');
		const tenants = new Set(rows.map(({ id }) => id));
		for (const tenant of tenants) {
			if (jobs.has(tenant)) continue;
			const remove = mesh.own(`tenant:${tenant}`, (signal) => consume(tenant, signal));
			jobs.set(tenant, remove);
		}
		for (const [tenant, remove] of jobs) {
			if (tenants.has(tenant)) continue;
			remove();
			jobs.delete(tenant);
		}
	}

	await followTenants();
	const timer = setInterval(() => followTenants().catch(console.error), POLL_MS);
	return () => clearInterval(timer);
}
