// A rate limiter for all cores: the workers of `node:cluster` share one HTTP port, and each user is counted by one of them.
//
//   npm run example -- cluster-workers

import cluster, { type Worker } from 'node:cluster';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createMesh } from 'longbow-mesh';

const WORKERS = 3;
/** Requests allowed per user. A real limiter would also reset the counts periodically. */
const LIMIT = 10;

async function work(instance: string, seeds: readonly string[]): Promise<void> {
	// A replacement worker keeps the name, and so owns the same users. `cluster.worker.id` would change.
	// In production, omit `bindHost`, and give each worker a fixed `port`, such as 7946 + instance.
	const mesh = await createMesh({ name: `worker-${instance}`, seeds, bindHost: '127.0.0.1', port: 0 });
	const requests = new Map<string, number>();
	mesh.handle('count', (message) => {
		const count = (requests.get(message.text()) ?? 0) + 1;
		requests.set(message.text(), count);
		return count;
	});
	await mesh.ready();
	const server = createServer(async (request, response) => {
		const user = request.url ?? '';
		const [owner = mesh.self] = mesh.route(user);
		// Fail open: if the owner has just died, allow the request.
		const answer = await mesh.request(owner, 'count', user).catch(() => undefined);
		const count = (answer?.json() ?? 0) as number;
		response.writeHead(count <= LIMIT ? 200 : 429).end(mesh.name);
	});
	server.listen(0, '127.0.0.1'); // node:cluster gives all workers the same port
	await once(server, 'listening');
	process.send?.({ http: (server.address() as AddressInfo).port, gossip: `127.0.0.1:${mesh.address.port}` });
	process.once('disconnect', () => mesh.leave().then(() => process.exit()));
}

interface Started {
	readonly worker: Worker;
	readonly http: number;
	readonly gossip: string;
}

async function start(instance: number, others: readonly Started[]): Promise<Started> {
	const seeds = others.map(({ gossip }) => gossip).join();
	const worker = cluster.fork({ INSTANCE: instance, SEEDS: seeds });
	const [addresses] = await once(worker, 'message');
	return { worker, ...addresses };
}

async function demonstrate(): Promise<void> {
	const workers: Started[] = [];
	while (workers.length < WORKERS) workers.push(await start(workers.length + 1, workers));
	const statuses: number[] = [];
	const answeredBy = new Set<string>();
	for (let i = 0; i < 3 * 2 * LIMIT; i++) {
		const reply = await fetch(`http://127.0.0.1:${workers[0]?.http}/user-${i % 3}`, {
			headers: { connection: 'close' },
		});
		answeredBy.add(await reply.text());
		statuses.push(reply.status);
	}
	const allowed = statuses.filter((status) => status === 200).length;
	console.log(`3 users made ${statuses.length} requests to ${answeredBy.size} workers, and ${allowed} were allowed`);
	for (const { worker } of workers) worker.disconnect();
	await Promise.all(workers.map(({ worker }) => once(worker, 'exit')));
}

const { INSTANCE, SEEDS = '' } = process.env;
await (cluster.isPrimary ? demonstrate() : work(INSTANCE ?? '', SEEDS.split(',').filter(Boolean)));
