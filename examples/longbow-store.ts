// A sharded store like Longbow: one process, configured by LONGBOW_*, whose ring manager is an EventDelegate.
// It keeps one copy of each key, in memory. A graceful stop hands the keys over; a crash loses that member's keys.
// While a key moves, a read can return its previous value.
//   npm run example -- longbow-store
//   curl -X PUT -d hello localhost:3000/keys/greeting
//   curl localhost:3000/keys/greeting

import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { createHashRing, type EventDelegate, runService, weightOf } from 'longbow-mesh';
import { startAgent } from 'longbow-mesh/agent';

interface Entry {
	readonly key: string;
	readonly value: string;
	/** The later write wins, so the clocks of the hosts must agree. */
	readonly writtenAt: number;
}

const BATCH_SIZE = 100;
const PAUSE_MS = 200;

const entries = new Map<string, Entry>();
const ring = createHashRing();

// A member that drains gets the weight 0, so its keys have new owners while it can still send them.
const ringManager: EventDelegate = {
	notifyJoin: (member) => ring.add(member.name, weightOf(member)),
	notifyUpdate: (member) => ring.add(member.name, weightOf(member)),
	notifyLeave: (member) => ring.remove(member.name),
};

const mesh = await startAgent({ events: ringManager });

mesh.handle('get', (message) => entries.get(message.text()) ?? null);
mesh.handle('put', (message) => {
	const entry = message.json<Entry>();
	if (entry.writtenAt >= (entries.get(entry.key)?.writtenAt ?? 0)) entries.set(entry.key, entry);
});

function ownerOf(key: string): string {
	return ring.owner(key) ?? mesh.name;
}

async function get(key: string): Promise<Entry | undefined> {
	const reply = await mesh.request(ownerOf(key), 'get', key);
	// The previous owner may still have the key. If it moves between two replies of a search, the second search finds it.
	return reply.json<Entry | null>() ?? (await search(key)) ?? (await search(key));
}

async function search(key: string): Promise<Entry | undefined> {
	for (const reply of await mesh.query('get', key)) {
		const entry = reply.status === 'fulfilled' && reply.value.json<Entry | null>();
		if (entry) return entry;
	}
	return undefined;
}

function misplaced(): Entry[] {
	return [...entries.values()].filter(({ key }) => ownerOf(key) !== mesh.name);
}

/** Deletes an entry only when its owner has it, and no other copy has arrived meanwhile. */
async function move(entry: Entry): Promise<void> {
	await mesh.request(ownerOf(entry.key), 'put', entry);
	if (entries.get(entry.key) === entry) entries.delete(entry.key);
}

/** Resolves when this member has only its own keys. */
async function handOver(): Promise<void> {
	for (let pending = misplaced(); pending.length > 0; pending = misplaced()) {
		try {
			while (pending.length > 0) await Promise.all(pending.splice(0, BATCH_SIZE).map(move));
		} catch (error) {
			console.error(`the hand-over will be retried: ${error}`);
			await setTimeout(PAUSE_MS, undefined, { ref: false });
		}
	}
}

/** Moves keys to members that have joined. It scans all keys; a large store would move whole shards instead. */
async function rebalance(): Promise<never> {
	for (;;) {
		await setTimeout(PAUSE_MS, undefined, { ref: false });
		await handOver();
	}
}

async function answer(request: IncomingMessage): Promise<[status: number, body?: string]> {
	const { method, url = '' } = request;
	if (url === '/ring') return [200, JSON.stringify({ fingerprint: ring.fingerprint, shares: ring.shares() })];
	const [, key] = /^\/keys\/(.+)/.exec(url) ?? [];
	if (key === undefined) return [404, 'use /keys/<key> or /ring'];
	if (method === 'GET') {
		const entry = await get(key);
		return entry ? [200, entry.value] : [404];
	}
	if (method !== 'PUT') return [405, 'use GET or PUT'];
	const entry: Entry = { key, value: await text(request), writtenAt: Date.now() };
	await mesh.request(ownerOf(key), 'put', entry);
	return [204];
}

const server = createServer(async (request, response) => {
	const [status, body] = await answer(request).catch((error) => [503, String(error)] as const);
	response.writeHead(status).end(body);
});

void rebalance();
// The node waits for `close`. It would not wait for a hand-over that begins in its own `notifyLeave`.
await runService(mesh, { listen: () => server.listen(process.env.PORT ?? 3000), close: handOver });
if (entries.size > 0) console.error(`${entries.size} keys are lost, because no other member has taken them`);
