// A service that delivers the rows of its tenants into a table. The first delivery of "fail" throws, and that of "hang" never ends.

import { createMesh, runService } from 'longbow-mesh';
import pg from 'pg';
import { type Row, serveTenants } from '../../../examples/recipes/tenant-queues.ts';
import { options, serve } from './commands.ts';

const pool = new pg.Pool({ connectionTimeoutMillis: 2_000, statement_timeout: 4_000, query_timeout: 5_000 });
pool.on('error', console.error);

async function deliver({ tenant, id, payload }: Row): Promise<void> {
	const { rows } = await pool.query(
		`INSERT INTO deliveries (tenant, id, member) VALUES ($1, $2, $3)
		RETURNING NOT EXISTS (SELECT FROM deliveries WHERE id = $2) AS first`,
		[tenant, id, options.name],
	);
	if (rows[0].first && payload === 'fail') throw new Error('the receiver is down');
	if (rows[0].first && payload === 'hang') await new Promise(() => undefined);
	await pool.query('SELECT pg_sleep(0.02)'); // a second consumer would read the same row meanwhile
}

const mesh = await createMesh(options);
const close = await serveTenants(mesh, pool, deliver);
serve({ jobs: () => mesh.status.jobs ?? [] });
await runService(mesh, { close });
await pool.end();
process.channel?.unref();
