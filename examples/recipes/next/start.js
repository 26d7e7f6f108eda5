// Starts the node of a Next.js server, and stops both at SIGTERM or SIGINT.

import { subscribe } from 'node:diagnostics_channel';
import { createMesh, runService } from 'longbow-mesh';
import { register } from './handlers.js';

const { HOST = '127.0.0.1', GOSSIP_PORT, MESH_SEEDS, DRAIN_MS } = process.env;

const mesh = await createMesh({ bindHost: HOST, port: Number(GOSSIP_PORT || 7946), seeds: MESH_SEEDS?.split(',') });
globalThis.mesh = mesh;
register(mesh);

// Next.js owns its server, which only this channel reveals.
let server;
subscribe('http.server.request.start', (message) => {
	server ??= message.server;
	if (!mesh.readiness.ready) message.response.shouldKeepAlive = false;
});
const close = () => server && new Promise((resolve) => server.close(resolve));
const drainMs = Number(DRAIN_MS || (process.stdin.isTTY ? 0 : 5_000)); // without `listen`, the default is always 0
const stopped = runService(mesh, { close, drainMs }).then(() => process.exit(0));
await mesh.ready().catch(() => stopped); // Next.js holds its requests until then
