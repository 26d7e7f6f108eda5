// Measures `publish`. Target: delivery to 16 nodes within 5 ms, and exactly once even at 10 % packet loss.
//   npm run bench -- fan-out [latency] [burst] [loss] [minute] [simulated] [--rate 200]

import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createNodeTransport, type Transport } from '../src/net/index.ts';
import { Cluster as SimCluster } from '../src/sim/index.ts';
import { MessageKind, seededRandom, totalTraffic, utf8 } from '../src/swim/index.ts';
import { Cluster } from './support/cluster.ts';
import { Report, type Row, round, spread } from './support/report.ts';

const { values, positionals } = parseArgs({
	options: { json: { type: 'boolean', default: false }, rate: { type: 'string', default: '200' } },
	allowPositionals: true,
});

const DATA = 'x'.repeat(100);
const TOPIC = 'bench';

/** A cluster whose nodes count the messages that they receive. */
class Audience {
	readonly cluster: Cluster;
	/** Delivery counts, indexed by node and message number. */
	readonly #received: readonly Uint8Array[];
	total = 0;

	private constructor(cluster: Cluster, messages: number) {
		this.cluster = cluster;
		this.#received = cluster.nodes.map((mesh) => {
			const own = new Uint8Array(messages);
			mesh.subscribe(TOPIC, (message) => {
				own[Number.parseInt(message.text(), 10)]!++;
				this.total++;
			});
			return own;
		});
	}

	/** Starts a cluster that can count up to `messages` messages. */
	static async of(nodes: number, messages: number, loss = 0): Promise<Audience> {
		const cluster = new Cluster({});
		const options = () => (loss > 0 ? { transport: lossy(loss) } : {});
		await cluster.add('node-1', options());
		await Promise.all(Array.from({ length: nodes - 1 }, (_, i) => cluster.add(`node-${i + 2}`, options())));
		await cluster.complete(nodes);
		await setTimeout(2_000);
		return new Audience(cluster, messages);
	}

	/** Publishes round-robin with up to `atOnce` messages in flight. Returns how many were not acknowledged by all. */
	async publish(count: number, atOnce: number): Promise<number> {
		const { nodes } = this.cluster;
		let next = 0;
		let unacknowledged = 0;
		const publisher = async (): Promise<void> => {
			while (next < count) {
				const number = next++;
				const { told, of } = await nodes[number % nodes.length]!.publish(TOPIC, `${number} ${DATA}`);
				if (told !== of) unacknowledged++;
			}
		};
		await Promise.all(Array.from({ length: atOnce }, publisher));
		return unacknowledged;
	}

	/** Counts the (node, message) pairs that were not delivered exactly once. */
	wrong(count: number): number {
		let wrong = 0;
		for (const own of this.#received) for (const times of own.subarray(0, count)) if (times !== 1) wrong++;
		return wrong;
	}
}

/** A real transport that drops the given fraction of UDP packets. */
function lossy(loss: number): Transport {
	const inner = createNodeTransport({ host: '127.0.0.1', port: 0, streams: true });
	const random = seededRandom(1);
	return {
		faults: inner.faults,
		open: (deliver) => inner.open(deliver),
		close: () => inner.close(),
		perform(output) {
			if (output.type !== 'packet' || random.uint32() >= loss * 2 ** 32) inner.perform(output);
		},
	};
}

async function latency(): Promise<Row> {
	const audience = await Audience.of(16, 500);
	const { nodes } = audience.cluster;
	const times: number[] = [];
	for (let i = 0; i < 500; i++) {
		audience.total = 0;
		const begin = performance.now();
		const published = nodes[i % nodes.length]!.publish(TOPIC, `${i} ${DATA}`);
		while (audience.total < nodes.length) await new Promise(setImmediate);
		times.push(performance.now() - begin);
		await published;
		await setTimeout(5);
	}
	await audience.cluster.close();
	const { median, min, max } = spread(times);
	const p99 = times.toSorted((a, b) => a - b)[Math.floor(times.length * 0.99)]!;
	return {
		what: '16 nodes, one at a time',
		messages: 500,
		'median ms': round(median),
		'min ms': round(min),
		'p99 ms': round(p99),
		'max ms': round(max),
	};
}

async function burst(): Promise<Row> {
	const audience = await Audience.of(16, 500);
	const begin = performance.now();
	const unacknowledged = await audience.publish(500, 500);
	const took = performance.now() - begin;
	const row = {
		what: '16 nodes, 500 at once',
		messages: 500,
		'not once': audience.wrong(500),
		unacknowledged,
		'all ms': round(took),
	};
	await audience.cluster.close();
	return row;
}

async function loss(): Promise<Row> {
	const audience = await Audience.of(16, 10_000, 0.1);
	const begin = performance.now();
	const unacknowledged = await audience.publish(10_000, 200);
	const took = performance.now() - begin;
	const row = {
		what: '16 nodes, 10 % lost',
		messages: 10_000,
		'not once': audience.wrong(10_000),
		unacknowledged,
		'all ms': round(took),
	};
	await audience.cluster.close();
	return row;
}

/** Publishes for a minute. At most one second's worth of messages is in flight, so a slow machine publishes fewer. */
async function minute(): Promise<Row> {
	const [size, perSecond, seconds] = [100, Number(values.rate), 60];
	const audience = await Audience.of(size, perSecond * seconds);
	const { nodes } = audience.cluster;
	const bytes = (): number => nodes.reduce((sum, { status }) => sum + totalTraffic(status.counters, 'bytesSent'), 0);
	let [published, inFlight, unacknowledged, suspicions] = [0, 0, 0, 0];
	for (const mesh of nodes) mesh.on('suspect', () => suspicions++);
	const publish = async (number: number): Promise<void> => {
		inFlight++;
		const { told, of } = await nodes[number % size]!.publish(TOPIC, `${number} ${DATA}`);
		if (told !== of) unacknowledged++;
		inFlight--;
	};
	const [sentBefore, cpuBefore, begin] = [bytes(), process.cpuUsage(), performance.now()];
	const elapsed = (): number => (performance.now() - begin) / 1_000;
	while (elapsed() < seconds) {
		while (published < Math.min(elapsed(), seconds) * perSecond && inFlight < perSecond) void publish(published++);
		report.progress(`minute: ${published} messages in ${Math.floor(elapsed())} s, ${inFlight} in flight`);
		await setTimeout(5);
	}
	const { user, system } = process.cpuUsage(cpuBefore);
	const sent = bytes() - sentBefore;
	while (inFlight > 0) await setTimeout(5);
	const row = {
		what: `${size} nodes, ${perSecond} a second`,
		messages: published,
		'not once': audience.wrong(published),
		unacknowledged,
		'CPU % per node': round((user + system) / 1e4 / seconds / size),
		'bytes/s per node': round(sent / seconds / size),
		suspicions,
	};
	await audience.cluster.close();
	return row;
}

/** Runs the same load in the simulator, where the traffic does not depend on the speed of the machine. */
async function simulated(): Promise<Row> {
	const [size, perSecond, seconds] = [100, Number(values.rate), 60];
	const cluster = new SimCluster({ seed: 1 });
	const hosts = cluster.addAcquainted(Array.from({ length: size }, (_, i) => `node-${i + 1}`));
	cluster.run(5_000);
	const bytes = (): number => hosts.reduce((sum, { machine }) => sum + totalTraffic(machine.counters, 'bytesSent'), 0);
	let [received, unacknowledged] = [0, 0];
	cluster.observe({
		stepped({ machine }) {
			for (const output of machine.messages) {
				if (output.type === 'message') received++;
				else if (output.type !== 'told' || output.told !== size - 1) unacknowledged++;
			}
		},
	});
	const [sentBefore, cpuBefore, messages] = [bytes(), process.cpuUsage(), perSecond * seconds];
	for (let id = 0; id < messages; id++) {
		const body = utf8(`${id} ${DATA}`);
		cluster.input(hosts[id % size]!, { type: 'tell', id, kind: MessageKind.published, body });
		cluster.run(1_000 / perSecond);
	}
	cluster.run(5_000);
	const { user, system } = process.cpuUsage(cpuBefore);
	return {
		what: `${size} nodes, ${perSecond} a second, simulated`,
		messages,
		'not once': Math.abs(messages * (size - 1) - received),
		unacknowledged,
		'CPU % per node': round((user + system) / 1e4 / seconds / size),
		'bytes/s per node': round((bytes() - sentBefore) / seconds / size),
	};
}

const PARTS: Readonly<Record<string, () => Promise<Row>>> = { latency, burst, loss, minute, simulated };

const report = new Report(
	'Target: a published message reaches 16 nodes within 5 ms, and every live node receives it exactly once.',
	values.json,
);
for (const name of positionals.length > 0 ? positionals : Object.keys(PARTS)) {
	report.progress(name);
	const part = PARTS[name];
	if (part === undefined) throw new RangeError(`${name}: unknown part; one of ${Object.keys(PARTS).join(', ')}`);
	report.add(await part());
}
report.print();
