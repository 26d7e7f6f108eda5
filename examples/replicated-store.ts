// A key-value store with three replicas in three zones, which survives the loss of a zone.
//
//   npm run example -- replicated-store                      a simulated cluster that loses a zone
//   npm run example -- replicated-store a-1 [seed ...]       one real process in zone a, with an HTTP API
//
// A process prints its `url`, and its `gossip` address, which is a seed for the next one.
// `PUT /keys/<key>` writes, and `GET /keys/<key>` reads. `GET /readyz` succeeds when the member has its shards, and
// `GET /shards` lists all shards with their replicas. At SIGTERM it hands its own over, or exits with code 1 after 20 s.
//
// Its hand-over, in services/store/hand-over.ts, has four rules:
// - Be ready only with your shards, so that a rollout waits. Pull them at each start, because a quick restart changes
//   no ring.
// - Reject a sender with another view of a shard's replicas. It could write to a copy that has already moved.
// - Delete a shard only after its new replicas have it.
// - Report what is left if the hand-over between `drain` and `leave` cannot finish.
//
// It keeps acknowledged writes through scaling, rollouts and quick restarts; bench/RESULTS.md#moving-data measures it.
// It is not a database: it has no deletes or persistence, and a shard must stay below 8 MiB. Both sides of a partition
// can accept writes, of which only one for each key survives. New members that become ready without the cluster are
// such a side: see docs/internals/guarantees.md#conditions-for-a-scale-up.

import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { createMesh, runService } from 'longbow-mesh';
import { runCluster, type TestCluster } from 'longbow-mesh/testing';
import { ReplicatedStore } from './services/store/requests.ts';

const HAND_OVER_MS = 20_000;
/** The limit of a message. */
const MAX_BYTES = 8 * 1024 * 1024;

const tagsOf = (name: string): Record<string, string> => ({ role: 'store', zone: name.replace(/-\d+$/, '') });

/** Stops at the limit, because a process that runs out of memory loses its copies. */
async function readValue(request: IncomingMessage): Promise<string> {
	const problem = 'the value is larger than 8 MiB';
	const { headers = {} } = request;
	if (Number(headers['content-length']) > MAX_BYTES) throw new RangeError(problem);
	let value = '';
	let bytes = 0;
	for await (const chunk of request.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
		bytes += Buffer.byteLength(chunk);
		if (bytes > MAX_BYTES) throw new RangeError(problem);
		value += chunk;
	}
	return value;
}

async function respond(store: ReplicatedStore, request: IncomingMessage): Promise<[status: number, body?: string]> {
	const { method, url = '' } = request;
	if (url === '/readyz') return [store.handOver.isReady ? 200 : 503];
	if (url === '/shards') {
		const shards = store.data.shards.map(({ view, entries, digest }) => ({ ...view, keys: entries.size, digest }));
		return [200, JSON.stringify(shards)];
	}
	if (!url.startsWith('/keys/')) return [404, 'use /keys/<key>, /readyz or /shards'];
	const key = url.slice('/keys/'.length);
	if (method === 'PUT') return store.put(key, await readValue(request)).then(() => [200]);
	if (method !== 'GET') return [405, 'use GET or PUT'];
	const value = await store.get(key);
	return value === undefined ? [404] : [200, value];
}

async function serve(name: string, seeds: string[]): Promise<void> {
	const mesh = await createMesh({ name, seeds, tags: tagsOf(name), bindHost: '127.0.0.1', port: 0 });
	const store = new ReplicatedStore(mesh, setTimeout);
	const server = createServer((request, response) => {
		respond(store, request).then(
			([status, body]) => response.writeHead(status).end(body),
			(error: Error) => {
				request.resume(); // discards the rest of a rejected value, so that its client can finish and read the status
				response.writeHead(error instanceof RangeError ? 413 : 503).end(error.message);
			},
		);
	});
	server.once('listening', () => {
		const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
		console.log(JSON.stringify({ name, url, gossip: `127.0.0.1:${mesh.address.port}` }));
	});
	void store.handOver.run();
	await runService(mesh, {
		listen: () => server.listen(0, '127.0.0.1'),
		close: () => store.handOver.finish(AbortSignal.timeout(HAND_OVER_MS)),
		drainMs: 0,
		closeMs: HAND_OVER_MS + 1_000,
	});
}

async function loseZone(cluster: TestCluster): Promise<void> {
	const stores = new Map<string, ReplicatedStore>();
	for (const name of ['a-1', 'a-2', 'b-1', 'b-2', 'c-1', 'c-2']) {
		await cluster.start({ name, tags: tagsOf(name) }, (mesh, { sleep }) => {
			const store = new ReplicatedStore(mesh, sleep);
			stores.set(name, store);
			return store.handOver.run();
		});
	}
	await Promise.all(cluster.nodes.map((mesh) => mesh.ready({ members: 6 })));
	await cluster.until(() => [...stores.values()].every(({ handOver }) => handOver.isReady));
	const copies = (): number => cluster.nodes.reduce((sum, { name }) => sum + (stores.get(name)?.data.size ?? 0), 0);
	const store = stores.get('a-1') as ReplicatedStore;
	const keys = Array.from({ length: 100 }, (_, i) => `user:${i}`);
	await Promise.all(keys.map((key) => store.put(key, `value of ${key}`)));
	console.log(`${keys.length} keys written: ${copies()} copies`);

	for (const name of ['c-1', 'c-2']) cluster.vanish(name);
	const values = await Promise.all(keys.map((key) => store.get(key)));
	console.log(`zone c lost: ${copies()} copies, ${values.filter(Boolean).length} keys readable`);
	await cluster.until(() => copies() === 3 * keys.length);
	console.log(`refilled in zones a and b: ${copies()} copies`);
}

const [name, ...seeds] = process.argv.slice(2);
await (name === undefined ? runCluster({ seed: 1 }, loseZone) : serve(name, seeds));
