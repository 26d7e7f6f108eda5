// Measures counters on three processes: the CPU time of a check beside rate-limit-redis, a join beside many keys, a
// flood of new keys, and how exact a limiter stays in saturated processes. Needs Linux and redis-server.
//   npm run bench -- counters [cost] [joins] [flood] [--ms 300] [--keys 250000] [--flood 2000000] [--runs 3] [--json]
//   npm run bench -- counters saturated [--framework express|fastify|nest] [--floods even,uneven,heavy,sudden]
//     [--seconds 5] [--runs 3] [--against COMMIT] [--json]

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createMesh } from '../src/mesh/index.ts';
import { createCounters } from '../src/rate-limit/index.ts';
import { COUNTER_SYSTEMS } from './support/counter-systems.ts';
import { end, forkRole, role, sendToParent } from './support/fork.ts';
import { runLimitedServer, type ServerSetup } from './support/limited-server.ts';
import { heapBytes, watchTurns } from './support/load.ts';
import { compare } from './support/message-comparison.ts';
import { type Round, runEndpoint } from './support/message-group.ts';
import type { Setup as EndpointSetup } from './support/message-systems.ts';
import { Report, round } from './support/report.ts';
import { measureSaturation } from './support/saturation.ts';

const PROCESSES = 3;
/** No window ends during the run, however slow the machine is. */
const WINDOW_MS = 86_400_000;
const IN_FLIGHT = 500;
/** The keys that are counted twice before the flood. */
const REPEATED = 100_000;

interface Setup {
	readonly name: string;
	readonly seeds: readonly string[];
}

/** `add` and `read` visit the keys `prefix + 0` to `prefix + (count - 1)`. */
type Command = {
	readonly type: 'add' | 'read';
	readonly prefix: string;
	readonly count: number;
	readonly amount: number;
};
type Request = Command | { readonly type: 'sample' | 'memory' | 'leave' };

/** `turnMs` and `suspicions` are since the previous sample, and `wrong` counts the keys that `read` found changed. */
type Reply = Record<'turnMs' | 'suspicions' | 'keys' | 'heap' | 'wrong' | 'port', number>;

async function child({ name, seeds }: Setup): Promise<void> {
	const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0, onWarning: () => undefined });
	const emptyBytes = heapBytes();
	const takeLongestTurn = watchTurns();
	let suspicions = 0;
	mesh.on('suspect', () => suspicions++);
	const counters = createCounters(mesh, 'login');
	const keys = (): number => mesh.status.rateLimits![0]!.keys;

	async function visit({ type, prefix, count, amount }: Command): Promise<Partial<Reply>> {
		let wrong = 0;
		for (let from = 0; from < count; from += IN_FLIGHT) {
			const batch = Array.from({ length: Math.min(IN_FLIGHT, count - from) }, (_, i) => `${prefix}${from + i}`);
			const calls = batch.map((key) => (type === 'add' ? counters.add(key, amount, WINDOW_MS) : counters.get(key)));
			wrong += (await Promise.all(calls)).filter((counter) => counter.count !== amount).length;
			await nextTurn();
		}
		return { wrong };
	}

	process.on('message', async (request: Request) => {
		if ('prefix' in request) sendToParent(await visit(request));
		else if (request.type === 'leave') await mesh.leave().then(() => process.exit());
		else if (request.type === 'memory') sendToParent({ keys: keys(), heap: heapBytes() - emptyBytes });
		else {
			sendToParent({ keys: keys(), turnMs: takeLongestTurn(), suspicions });
			suspicions = 0;
		}
	});
	await mesh.ready();
	sendToParent({ port: mesh.address.port });
}

async function ask(node: ChildProcess, request: Request): Promise<Reply> {
	node.send(request);
	return (await once(node, 'message'))[0];
}

const askAll = (nodes: readonly ChildProcess[], type: 'sample' | 'memory'): Promise<Reply[]> =>
	Promise.all(nodes.map((node) => ask(node, { type })));
const sum = (replies: readonly Reply[], field: keyof Reply): number =>
	replies.reduce((total, reply) => total + reply[field], 0);

class Group {
	readonly nodes: ChildProcess[] = [];
	readonly #seeds: string[] = [];

	async start(): Promise<ChildProcess> {
		const node = forkRole({ name: `n${this.#seeds.length}`, seeds: this.#seeds.slice(0, 1) }, () => undefined);
		const [{ port }] = await once(node, 'message');
		this.#seeds.push(`127.0.0.1:${port}`);
		this.nodes.push(node);
		return node;
	}

	/** Samples until each key has two holders again. */
	async settle(keys: number): Promise<Reply[]> {
		const samples: Reply[] = [];
		for (let tries = 0; tries < 600; tries++) {
			await sleep(200);
			const latest = await askAll(this.nodes, 'sample');
			samples.push(...latest);
			if (sum(latest, 'keys') === 2 * keys && latest.every((each) => each.keys > 0)) return samples;
		}
		throw new Error('the keys have not settled within two minutes');
	}
}

async function measureCost(report: Report, ms: number, turns: number): Promise<void> {
	const busy: Round = { method: 'request', atOnce: 64, bytes: 0, ms, clock: 'cpu' };
	const steady: Round = { method: 'pace', perSecond: 250, bytes: 0, ms: 4 * ms };
	const works = [
		{ what: 'checks, 64 in flight', warmUp: { ...busy, ms: 6 * ms }, round: busy },
		{ what: 'one check at a time, 250 a second', warmUp: { ...steady, ms: 10 * ms }, round: steady },
	];
	const layout = { receivers: PROCESSES - 1, subscribers: 1, isQuiet: true };
	await compare(report, { ...layout, systems: ['mesh', 'redis'], works }, turns);
}

async function measureJoins(report: Report, keysEach: number, runs: number): Promise<void> {
	const group = new Group();
	for (let i = 0; i < PROCESSES; i++) await group.start();
	const all = { prefix: '2001:db8::', count: (keysEach * PROCESSES) / 2, amount: 1 };
	await ask(group.nodes[0]!, { type: 'add', ...all });
	await group.settle(all.count);
	const memory = await askAll(group.nodes, 'memory');
	report.note('bytes per held key, on the heap', round(sum(memory, 'heap') / sum(memory, 'keys')));
	const record = async (phase: string, change: () => Promise<unknown>): Promise<void> => {
		await askAll(group.nodes, 'sample');
		await change();
		const samples = await group.settle(all.count);
		const { wrong } = await ask(group.nodes.at(-1)!, { type: 'read', ...all });
		const turnMs = round(Math.max(...samples.map((sample) => sample.turnMs)));
		report.add({ phase, 'longest turn, ms': turnMs, suspicions: sum(samples, 'suspicions'), 'wrong counts': wrong });
	};
	for (let run = 1; run <= runs; run++) {
		await record(`join ${run}`, () => group.start());
		const leaver = group.nodes.pop()!;
		await record(`leave ${run}`, () => {
			leaver.send({ type: 'leave' });
			return once(leaver, 'exit');
		});
	}
	await Promise.all(group.nodes.map(end));
}

async function measureFlood(report: Report, count: number): Promise<void> {
	report.progress(`counting ${count} new keys`);
	const group = new Group();
	for (let i = 0; i < PROCESSES; i++) await group.start();
	const repeated = { prefix: 'user:', count: REPEATED, amount: 2 };
	await ask(group.nodes[0]!, { type: 'add', ...repeated });
	await ask(group.nodes[0]!, { type: 'add', prefix: '2001:db8::', count, amount: 1 });
	const { wrong } = await ask(group.nodes[0]!, { type: 'read', ...repeated });
	const memory = await askAll(group.nodes, 'memory');
	report.note('most keys in a process after the flood', Math.max(...memory.map(({ keys }) => keys)));
	report.note('most heap after the flood, MiB', round(Math.max(...memory.map(({ heap }) => heap)) / 2 ** 20));
	report.note(`keys counted twice that ${count} new keys have reset`, `${wrong} of ${REPEATED}`);
	await Promise.all(group.nodes.map(end));
}

async function main(): Promise<void> {
	const { values, positionals } = parseArgs({
		options: {
			ms: { type: 'string', default: '300' },
			keys: { type: 'string', default: '250000' },
			flood: { type: 'string', default: '2000000' },
			runs: { type: 'string', default: '3' },
			framework: { type: 'string', default: 'express' },
			floods: { type: 'string', default: 'even,uneven,heavy' },
			seconds: { type: 'string', default: '5' },
			against: { type: 'string' },
			json: { type: 'boolean' },
		},
		allowPositionals: true,
	});
	const { framework, seconds, against } = values;
	const runs = Number(values.runs);
	const parts: Record<string, { readonly claim: string; measure(report: Report): Promise<void> }> = {
		cost: {
			claim: `CPU time per check of express-rate-limit's store, in ${PROCESSES} processes and Redis; one process checks.`,
			measure: (report) => measureCost(report, Number(values.ms), runs),
		},
		joins: {
			claim: `${PROCESSES} processes with ${values.keys} keys each; turns in CPU time.`,
			measure: (report) => measureJoins(report, Number(values.keys), runs),
		},
		flood: {
			claim: `${PROCESSES} processes count more keys than they can hold.`,
			measure: (report) => measureFlood(report, Number(values.flood)),
		},
		saturated: {
			claim: `${PROCESSES} processes with ${framework} share one core, under floods of ${seconds} s. The worst of ${runs} runs; p99 is their median.`,
			measure: (report) =>
				measureSaturation(report, {
					framework,
					floods: values.floods.split(','),
					ms: 1_000 * Number(seconds),
					runs,
					against,
				}),
		},
	};
	for (const name of positionals.length > 0 ? positionals : Object.keys(parts)) {
		const part = parts[name];
		if (!part) throw new RangeError(`${name}: unknown part; one of ${Object.keys(parts).join(', ')}`);
		const report = new Report(part.claim, !!values.json);
		await part.measure(report);
		report.print();
	}
}

const setup = role<Setup | EndpointSetup | ServerSetup>();
if (setup === undefined) await main();
else if ('framework' in setup) await runLimitedServer(setup);
else await ('system' in setup ? runEndpoint(setup, COUNTER_SYSTEMS) : child(setup));
