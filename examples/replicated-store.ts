// A key-value store with three replicas in three zones, which survives the loss of a zone.
//
//   npm run example -- replicated-store                      a simulated cluster that loses a zone
//   npm run example -- replicated-store a-1 [seed ...]       one real process in zone a, with an HTTP API

import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { createMesh, runService } from 'longbow-mesh';
import { runCluster, type TestCluster } from 'longbow-mesh/testing';
import { ReplicatedStore } from './services/replicated-store.ts';

const tagsOf = (name: string): Record<string, string> => ({ role: 'store', zone: name.replace(/-\d+$/, '') });

/** `PUT /key` writes, `GET /key` reads, and `GET /` shows the local state. SIGTERM hands over the keys and exits. */
async function serve(name: string, seeds: string[]): Promise<void> {
	const mesh = await createMesh({ name, seeds, tags: tagsOf(name), bindHost: '127.0.0.1', port: 0 });
	const store = new ReplicatedStore(mesh);
	const respond = async (request: IncomingMessage, key: string): Promise<string | undefined> => {
		if (key === '') return JSON.stringify({ members: mesh.members.length, keys: [...store.entries.keys()] });
		return request.method === 'PUT' ? store.put(key, await text(request)).then(() => '') : store.get(key);
	};
	const server = createServer((request, response) => {
		respond(request, request.url?.slice(1) ?? '').then(
			(body) => response.writeHead(body === undefined ? 404 : 200).end(body),
			(error: Error) => response.writeHead(503).end(error.message),
		);
	});
	server.once('listening', () => {
		const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
		console.log(JSON.stringify({ name, url, gossip: `127.0.0.1:${mesh.address.port}` }));
	});
	const handedOver = store.run(setTimeout);
	await runService(mesh, {
		listen: () => server.listen(0, '127.0.0.1'),
		close: () => handedOver,
		drainMs: 0,
		closeMs: 20_000,
	});
}

async function loseZone(cluster: TestCluster): Promise<void> {
	const stores = new Map<string, ReplicatedStore>();
	for (const name of ['a-1', 'a-2', 'b-1', 'b-2', 'c-1', 'c-2']) {
		await cluster.start({ name, tags: tagsOf(name) }, (mesh, { sleep }) => {
			const store = new ReplicatedStore(mesh);
			stores.set(name, store);
			return store.run(sleep);
		});
	}
	await Promise.all(cluster.nodes.map((mesh) => mesh.ready({ members: 6 })));
	const copies = (): number => cluster.nodes.reduce((sum, { name }) => sum + (stores.get(name)?.entries.size ?? 0), 0);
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
