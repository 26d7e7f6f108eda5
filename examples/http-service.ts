// An HTTP service that serves the keys it owns and forwards other requests to their owner, with at most one hop.
//
//   npm run example -- http-service                         a demo with three servers in this process, one of which crashes
//   npm run example -- http-service api-1                   one server; prints its URL and gossip address
//   npm run example -- http-service api-2 127.0.0.1:40001   another server, which joins that address; Ctrl-C leaves

import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createMesh, type Member, type Mesh, runService } from 'longbow-mesh';
import { formatAddress } from 'longbow-mesh/swim';

/** The owner, and its successor as a fallback until a crash of the owner is detected. */
const CANDIDATES = 2;
const HOP_MS = 500;

interface Service {
	readonly mesh: Mesh;
	readonly server: Server;
	readonly url: string;
	/** Stops immediately without leaving, like a crash. */
	stop(): Promise<void>;
}

async function startService(name: string, seeds: readonly string[]): Promise<Service> {
	const server = createServer();
	server.listen(0, '127.0.0.1');
	await once(server, 'listening');
	const { port } = server.address() as AddressInfo;
	// Tags are gossiped, so every member learns this HTTP address.
	const tags = { http: `127.0.0.1:${port}` };
	// In production, omit `bindHost` and use a fixed `port` (default 7946).
	const mesh = await createMesh({ name, seeds, tags, bindHost: '127.0.0.1', port: 0 });
	server.on('request', (request, response) => {
		handle(mesh, request, response).catch((error: Error) => response.destroy(error));
	});
	const stop = async (): Promise<void> => {
		server.close();
		server.closeAllConnections();
		await mesh.close();
	};
	return { mesh, server, url: `http://${tags.http}`, stop };
}

async function handle(mesh: Mesh, request: IncomingMessage, response: ServerResponse): Promise<void> {
	const key = decodeURIComponent((request.url ?? '/').slice(1));
	response.setHeader('content-type', 'application/json');
	// Members can briefly disagree on an owner, so a forwarded request is never forwarded again.
	const isForwarded = request.headers['x-forwarded-by-member'] !== undefined;
	for (const member of isForwarded ? [mesh.self] : mesh.route(key, CANDIDATES)) {
		// A real service would do its work here.
		const isOurs = member.name === mesh.name;
		const body = isOurs
			? JSON.stringify({ key, by: mesh.name, hops: isForwarded ? 1 : 0 })
			: await forward(member, key);
		if (body !== undefined) {
			response.end(body);
			return;
		}
	}
	response.writeHead(503, { 'retry-after': '1' }).end();
}

/** Undefined when the member does not answer. */
async function forward({ tags }: Member, key: string): Promise<string | undefined> {
	const options = { headers: { 'x-forwarded-by-member': '1' }, signal: AbortSignal.timeout(HOP_MS) };
	const reply = await fetch(`http://${tags.http}/${encodeURIComponent(key)}`, options).catch(() => undefined);
	return reply?.ok ? reply.text() : undefined;
}

async function serve(name: string, seeds: readonly string[]): Promise<void> {
	const { mesh, server, url } = await startService(name, seeds);
	// The server listens already, because its port is a tag, so it must also be closed if `listen` is never called.
	const running = runService(mesh, { listen: () => server, close: () => server.close(), drainMs: 0 });
	console.log(JSON.stringify({ name, url, gossip: formatAddress(mesh.address) }));
	await running;
}

async function demonstrate(): Promise<void> {
	const first = await startService('api-1', []);
	const seeds = [`127.0.0.1:${first.mesh.address.port}`];
	const services = [first, await startService('api-2', seeds), await startService('api-3', seeds)];
	await Promise.all(services.map(({ mesh }) => mesh.ready({ members: 3 })));
	const hops = [0, 0];
	const sendRequests = async (through: Service): Promise<void> => {
		for (let i = 0; i < 300; i++) {
			const reply = await fetch(`${through.url}/user:${i}`);
			const { hops: took } = (await reply.json()) as { hops: number };
			hops[took] = (hops[took] ?? 0) + 1;
		}
	};
	await sendRequests(first);
	await services[2]?.stop(); // a crash: the others keep forwarding to it until they detect it
	await sendRequests(first);
	console.log(`600 requests through api-1: ${hops[0]} answered there, ${hops[1]} with one hop, though api-3 died`);
	await Promise.all(services.map(({ stop }) => stop()));
}

const [name, ...seeds] = process.argv.slice(2);
await (name === undefined ? demonstrate() : serve(name, seeds));
