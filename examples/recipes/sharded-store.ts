// A store with one copy of each key. An EventDelegate drives its ring, and it hands its keys over before it leaves.

import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { createMesh, runService } from 'longbow-mesh';
import { createHashRing, weightOf } from 'longbow-mesh/ring';

const { NAME, PORT = 3000, GOSSIP_PORT = 7946, MESH_SEEDS = '127.0.0.1:7946,127.0.0.1:7947' } = process.env;
const ring = createHashRing();
const mesh = await createMesh({
	name: NAME,
	bindHost: '127.0.0.1',
	port: Number(GOSSIP_PORT),
	seeds: MESH_SEEDS.split(','),
	events: {
		notifyJoin: (member) => ring.add(member.name, weightOf(member)),
		notifyUpdate: (member) => ring.add(member.name, weightOf(member)),
		notifyLeave: (member) => ring.remove(member.name),
	},
});
const ownerOf = (key: string): string => ring.owner(key) ?? mesh.name;

type Entry = { key: string; value: string; writtenAt: number };
const entries = new Map<string, Entry>();
let isClosing = false;

mesh.handle('get', (message) => entries.get(message.text()) ?? null);
mesh.handle('put', (message) => {
	if (isClosing) throw new Error(`${mesh.name} is closing`);
	const entry = message.json<Entry>();
	if (entry.writtenAt >= (entries.get(entry.key)?.writtenAt ?? 0)) entries.set(entry.key, entry);
});

async function read(key: string): Promise<Entry | null> {
	const askOwner = async () => (await mesh.request(ownerOf(key), 'get', key)).json<Entry | null>();
	const entry = await askOwner();
	if (entry) return entry;
	// A key that is moving is still on another member, or has reached its owner meanwhile.
	for (const result of await mesh.query('get', key))
		if (result.status === 'fulfilled' && result.value.json()) return result.value.json<Entry>();
	return askOwner();
}

const server = createServer(async (request, response) => {
	const { url: key = '/', method } = request;
	try {
		if (method === 'PUT') {
			const value = await text(request);
			await mesh.request(ownerOf(key), 'put', { key, value, writtenAt: Date.now() });
			response.end();
		} else {
			const entry = await read(key);
			response.writeHead(entry ? 200 : 404).end(entry?.value);
		}
	} catch (error) {
		response.writeHead(503).end(String(error));
	}
});

const misplaced = (): Entry[] => [...entries.values()].filter(({ key }) => ownerOf(key) !== mesh.name);

async function move(entry: Entry): Promise<void> {
	await mesh.request(ownerOf(entry.key), 'put', entry);
	if (entries.get(entry.key) === entry) entries.delete(entry.key); // unless it was written again
}

async function handOver(): Promise<void> {
	while (!isClosing || misplaced().length > 0) {
		const waiting = misplaced();
		while (waiting.length > 0) await Promise.allSettled(waiting.splice(0, 100).map(move));
		await setTimeout(200, undefined, { ref: false });
	}
}
const handedOver = handOver();

await runService(mesh, {
	listen: () => server.listen(Number(PORT), '127.0.0.1'),
	async close() {
		isClosing = true;
		await handedOver;
	},
	drainMs: 0, // behind a load balancer, the time that it needs to notice
	closeMs: 15_000,
});
if (entries.size > 0) console.error(`${entries.size} keys were not handed over`);
