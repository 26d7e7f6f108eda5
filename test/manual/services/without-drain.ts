// A service that starts and stops as the manual of 0.3.0 says: with its own flag, `setWeight` and a sleep.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { createMesh } from 'longbow-mesh';
import pg from 'pg';

const { NAME: name, MESH_SEEDS, HOST = '127.0.0.1', PORT = 3000, GOSSIP_PORT = 7946, DRAIN_MS = 5_000 } = process.env;
const options = { name, bindHost: HOST, port: Number(GOSSIP_PORT), seeds: MESH_SEEDS?.split(',') };

let serving = false;
const server = createServer(({ url = '/' }, response) => {
	if (!serving) response.setHeader('connection', 'close');
	if (url === '/readyz') return response.writeHead(serving && mesh.readiness.ready ? 200 : 503).end();
	return mesh.request(mesh.route(url)[0], 'price', url.slice(1)).then(
		(reply) => response.end(reply.bytes),
		(error) => response.writeHead(502).end(error.message),
	);
});

const mesh = await createMesh({ ...options, weight: 0 });
const database = new pg.Pool();
await database.query('SELECT FROM products LIMIT 1');
mesh.handle('price', async (message) => {
	const { rows } = await database.query('SELECT price FROM products WHERE id = $1', [message.text()]);
	return rows[0];
});
await mesh.ready();
await once(server.listen(Number(PORT), HOST), 'listening');
await mesh.setWeight(1);
serving = true;

await once(process, 'SIGTERM');
serving = false;
await mesh.setWeight(0);
await sleep(Number(DRAIN_MS));
await once(server.close(), 'close');
await mesh.leave();
await database.end();
