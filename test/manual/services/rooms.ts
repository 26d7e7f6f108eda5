// A process that serves the rooms of the recipe from PostgreSQL.

import { createMesh, runService } from 'longbow-mesh';
import pg from 'pg';
import { createRooms, createTable } from '../../../examples/recipes/rooms.ts';
import { options, serve } from './commands.ts';

const pool = new pg.Pool({ connectionTimeoutMillis: 1_000, statement_timeout: 1_500, query_timeout: 2_000 });
pool.on('error', console.error);
const mesh = await createMesh(options);
const rooms = createRooms(mesh, createTable(pool));
const stopped = runService(mesh);
serve({
	read: (id: string) => rooms.read(id).catch(() => null),
	edit: (...args: Parameters<typeof rooms.edit>) => rooms.edit(...args).catch(() => null),
	stateOf: (name: string) => mesh.member(name)?.state ?? 'unknown',
});
await stopped;
process.exit();
