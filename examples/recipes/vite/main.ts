// The server for production, which `vite build` bundles.

import { createServer } from 'node:http';
import { runService } from 'longbow-mesh';
import { respond } from './app.ts';
import { getMesh } from './mesh.ts';

const { HOST = '127.0.0.1', PORT, DRAIN_MS } = process.env;

const mesh = await getMesh();
await runService(mesh, {
	listen: () => createServer(respond).listen(Number(PORT || 3000), HOST),
	drainMs: DRAIN_MS ? Number(DRAIN_MS) : undefined,
});
