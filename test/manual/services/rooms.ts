// A process that serves the rooms of the recipe from PostgreSQL.

import { createMesh, runService } from 'longbow-mesh';
import pg from 'pg';
import { createRooms, createTable } from '../../../examples/recipes/rooms.ts';
import { options, serve } from './commands.ts';

const pool = new pg.Pool({ connectionTimeoutMillis: 2_000, query_timeout: 2_000 });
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
