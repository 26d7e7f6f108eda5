// Stops one of two processes of examples/longbow-store.ts, and times its hand-over, with and without TCP.
//   npm run bench -- hand-over [--keys 50000] [--megabytes 100]

import { parseArgs } from 'node:util';
import { createMesh, type Mesh } from 'longbow-mesh';
import { startExampleStore } from '../test/support/example-store.ts';
import { until } from '../test/support/until.ts';
import { Report, type Row, round } from './support/report.ts';

const KEY = Buffer.alloc(32, 1);

/** Writes keys that `leaver` owns. Returns the one that it hands over last. */
async function fill(client: Mesh, count: number, valueBytes: number): Promise<string> {
	const keys: string[] = [];
	for (let i = 0; keys.length < count; i++) if (client.ring.owner(`key-${i}`) === 'leaver') keys.push(`key-${i}`);
	const value = 'x'.repeat(valueBytes);
	const put = (key: string) => client.request('leaver', 'put', { key, value, writtenAt: Date.now() });
	const atOnce = Math.ceil(50_000 / valueBytes);
	for (let i = 0; i < count; i += atOnce) await Promise.all(keys.slice(i, i + atOnce).map(put));
	return keys.at(-1) as string;
}

async function measure(streams: boolean, keys: number, valueBytes: number): Promise<Row> {
	const client = await createMesh({ name: 'client', bindHost: '127.0.0.1', port: 0, weight: 0, keys: [KEY], streams });
	const start = (name: string) =>
		startExampleStore(process.cwd(), {
			LONGBOW_NODE_ID: name,
			LONGBOW_GOSSIP_STATIC_PEERS: `127.0.0.1:${client.address.port}`,
			LONGBOW_GOSSIP_KEYS: KEY.toString('base64'),
			LONGBOW_GOSSIP_STREAMS: `${streams}`,
		});
	const [leaver, peer] = await Promise.all([start('leaver'), start('peer')]);
	await client.ready({ members: 3 });
	const lastKey = await fill(client, keys, valueBytes);

	// The exit is no measure, because the drain lasts 5 s even if the keys have moved.
	const isOver = async () =>
		leaver.running.child.exitCode !== null || (await client.request('peer', 'get', lastKey)).json() !== null;
	const stoppedAt = performance.now();
	leaver.running.signal('SIGTERM');
	await until('the hand-over ends', isOver, 60_000);
	const seconds = round((performance.now() - stoppedAt) / 1_000);
	await leaver.running.closed;
	const [, remaining = 0] = /(\d+) keys were not handed over/.exec(leaver.running.stderr) ?? [];
	await Promise.all([client.close(), peer.running.end()]);
	return { TCP: streams ? 'yes' : 'no', keys, 'value bytes': valueBytes, seconds, 'keys remaining': Number(remaining) };
}

const { values } = parseArgs({
	options: {
		keys: { type: 'string', default: '50000' },
		megabytes: { type: 'string', default: '100' },
		json: { type: 'boolean', default: false },
	},
});
const report = new Report('The hand-over of the example store, encrypted, on loopback', values.json);
for (const streams of [true, false]) {
	report.add(await measure(streams, Number(values.keys), 100));
	report.add(await measure(streams, Number(values.megabytes), 1_000_000));
}
report.print();
