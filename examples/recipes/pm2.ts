// A worker of PM2's cluster mode that survives `pm2 reload`. The owner of a page counts its visits.

import cluster from 'node:cluster';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { createMesh, type Mesh } from 'longbow-mesh';

const { HOST = '127.0.0.1', PORT = 3000, GOSSIP_PORTS = '7946,7947,7948,7949' } = process.env;
const ports = GOSSIP_PORTS.split(',').map(Number);
const seeds = ports.map((port) => `${HOST}:${port}`);

async function startOnFreePort(): Promise<Mesh> {
	for (const port of ports) {
		try {
			return await createMesh({ name: `${hostname()}-${port}`, bindHost: HOST, port, seeds, weight: 0 });
		} catch (error) {
			if ((error as { cause?: { code?: string } }).cause?.code !== 'NET_ADDRESS_IN_USE') throw error;
		}
	}
	throw new Error(`the ports ${ports} are all in use: list two for each worker`);
}

const mesh = await startOnFreePort();
const visits = new Map<string, number>();
mesh.handle('visit', (message) => {
	const count = (visits.get(message.text()) ?? 0) + 1;
	visits.set(message.text(), count);
	return { count, by: mesh.name, members: mesh.members.length };
});
const server = createServer(({ url = '/' }, response) =>
	mesh.request(mesh.route(url)[0], 'visit', url).then(
		(reply) => response.end(reply.bytes),
		(error) => response.writeHead(502).end(error.message),
	),
);
await mesh.ready();
await mesh.setWeight(1);
await once(server.listen(Number(PORT), HOST), 'listening');
process.send?.('ready'); // PM2 then stops the old worker

await once(process, 'SIGINT');
await mesh.setWeight(0);
server.prependListener('request', (_, response) => response.setHeader('connection', 'close'));
await sleep(1_000); // until the other members know the weight
await once(server.close(), 'close');
await mesh.leave();
cluster.worker?.disconnect(); // the channel to PM2 would keep the process running
