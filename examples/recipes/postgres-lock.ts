// A lock with fencing tokens in PostgreSQL, and a unique key, for a job whose late or repeated writes would do harm.
//
// Run the SQL in `SCHEMA` once, and adapt `writeInvoices` to your work. A lock alone is not enough, because it can expire
// while its holder is paused. A write with an old token throws, and so does a run that finds the lock held; the schedule
// reports both as warnings.
//
// Keep each write to one statement, because a holder that is paused inside a transaction blocks its successor. Give the
// pool timeouts that allow for your longest statement.

import type { Mesh } from 'longbow-mesh';
import type { Pool } from 'pg';

export const SCHEMA = `
	CREATE TABLE locks (name text PRIMARY KEY, token bigint NOT NULL, until timestamptz NOT NULL);
	CREATE TABLE runs (job text, due_at timestamptz, PRIMARY KEY (job, due_at));
	CREATE FUNCTION fence(job text, held bigint) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN
		PERFORM FROM locks WHERE name = job AND token = held FOR SHARE;
		IF NOT FOUND THEN RAISE 'the lock % has a newer token than %', job, held; END IF;
		RETURN true;
	END $$`;

type Work = (token: string) => Promise<unknown>;

/**
 * After a crash, or if the database was down at the end of a run, the lock stays held until it expires. A run may
 * outlast the expiry: its token is valid until another run takes the lock.
 */
export async function withLock(pool: Pool, name: string, work: Work, expiryMs = 300_000): Promise<void> {
	const { rows } = await pool.query(
		`INSERT INTO locks VALUES ($1, 1, now() + $2 * interval '1 millisecond')
		ON CONFLICT (name) DO UPDATE SET token = locks.token + 1, until = excluded.until WHERE locks.until <= now()
		RETURNING token`,
		[name, expiryMs],
	);
	if (rows.length === 0) throw new Error(`another run holds the lock ${name}`);
	try {
		await work(rows[0].token);
	} finally {
		await pool.query('UPDATE locks SET until = now() WHERE name = $1 AND token = $2', [name, rows[0].token]);
	}
}

export function writeInvoices(pool: Pool, token: string, dueAt: Date): Promise<unknown> {
	return pool.query(
		`WITH run AS (
			INSERT INTO runs SELECT 'invoices', $2::timestamptz WHERE fence('invoices', $1)
			ON CONFLICT DO NOTHING RETURNING due_at
		) INSERT INTO invoices SELECT customers.id, run.due_at FROM customers, run`,
		[token, dueAt],
	);
}

export function scheduleInvoices(mesh: Mesh, pool: Pool, periodMs: number): void {
	const expiryMs = Math.min(periodMs / 2, 300_000); // a lock that was not released must not block the next run
	mesh.schedule('invoices', periodMs, ({ dueAt }) =>
		withLock(pool, 'invoices', (token) => writeInvoices(pool, token, dueAt), expiryMs),
	);
}
