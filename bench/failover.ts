// Compares `requestByKey` with a request to the first member of `route`: the failed requests, and the cost.
//   npm run bench -- failover [--seeds 3] [--requests 500]
//   npm run bench -- failover cost [--turns 21] [--requests 10000]

import { parseArgs } from 'node:util';
import type { Mesh } from '../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../src/testing/index.ts';
import { measureCost, serveAsOwner, WAYS, type Way } from './support/failover-cost.ts';
import { role } from './support/fork.ts';
import { Report, type Row, round } from './support/report.ts';

const SIZES = [6, 18];
const WORK_MS = 20;
const INTERVAL_MS = 20;

/** The victims are the last of `names`, and the callers the first two. */
type Fault = (cluster: TestCluster, names: readonly string[]) => unknown;

function lose(share: number): Fault {
	return (cluster, names) => {
		for (const name of names.slice(-Math.round(share * names.length))) cluster.vanish(name);
	};
}

const FAULTS: Readonly<Record<string, Fault>> = {
	none: () => undefined,
	crash: (cluster, names) => cluster.kill(names.at(-1)!),
	'lost host': (cluster, names) => cluster.vanish(names.at(-1)!),
	async 'pause of 8 s'(cluster, names) {
		cluster.pause(names.at(-1)!);
		await cluster.sleep(8_000);
		cluster.resume(names.at(-1)!);
	},
	'crash and immediate restart': (cluster, names) => cluster.restart(names.at(-1)!),
	'a third of the hosts lost': lose(1 / 3),
	'two thirds of the hosts lost': lose(2 / 3),
};

interface Run {
	readonly way: Way;
	readonly fault: Fault;
	readonly size: number;
	readonly streams: boolean;
	readonly seed: number;
	readonly requests: number;
}

interface Outcome {
	readonly hasFailed: boolean;
	readonly ms: number;
}

function simulate({ way, fault, size, streams, seed, requests }: Run): Promise<Outcome[]> {
	return runCluster({ seed }, async (cluster) => {
		const names = Array.from({ length: size }, (_, i) => `n${i}`);
		for (const name of names)
			await cluster.start({ name, streams }, (mesh, { sleep }) => mesh.handle('get', () => sleep(WORK_MS)));
		// Each seed meets another moment of the probe period.
		await cluster.sleep(4_000 + 37 * seed);
		const call = async (caller: Mesh, key: string): Promise<Outcome> => {
			const startedAt = cluster.now;
			const [{ status }] = await Promise.allSettled([way(caller, key, key)]);
			return { hasFailed: status === 'rejected', ms: cluster.now - startedAt };
		};
		const struck = cluster.sleep(1_000).then(() => fault(cluster, names));
		const calls: Promise<Outcome>[] = [];
		for (let i = 0; i < requests; i++) {
			calls.push(call(cluster.node(names[i % 2]!), `key-${seed}-${i}`));
			await cluster.sleep(INTERVAL_MS);
		}
		await struck;
		return Promise.all(calls);
	});
}

async function columnsOf(name: string, fault: Fault, seeds: number, requests: number): Promise<Row> {
	const outcomes: Outcome[] = [];
	for (const size of SIZES)
		for (const streams of [true, false])
			for (let seed = 1; seed <= seeds; seed++)
				outcomes.push(...(await simulate({ way: WAYS[name]!, fault, size, streams, seed, requests })));
	return {
		[`${name}: failed`]: outcomes.filter(({ hasFailed }) => hasFailed).length,
		[`${name}: slowest, s`]: round(outcomes.reduce((most, { ms }) => Math.max(most, ms), 0) / 1_000),
	};
}

async function measureFailures(json: boolean, seeds: number, requests: number): Promise<void> {
	const total = (2 * SIZES.length * seeds * requests).toLocaleString('en');
	const setting = `among ${SIZES.join(' and ')} members, with and without TCP`;
	const report = new Report(`${total} requests to the owners of keys for each fault, ${setting}.`, json);
	for (const [what, fault] of Object.entries(FAULTS)) {
		report.progress(what);
		const row = { fault: what };
		for (const name of Object.keys(WAYS)) Object.assign(row, await columnsOf(name, fault, seeds, requests));
		report.add(row);
	}
	report.print();
}

async function main(): Promise<void> {
	const { values, positionals } = parseArgs({
		allowPositionals: true,
		options: {
			json: { type: 'boolean', default: false },
			seeds: { type: 'string', default: '3' },
			turns: { type: 'string', default: '21' },
			requests: { type: 'string' },
		},
	});
	if (positionals[0] === 'cost')
		await measureCost(values.json, Number(values.turns), Number(values.requests ?? 10_000));
	else await measureFailures(values.json, Number(values.seeds), Number(values.requests ?? 500));
}

const owner = role<Parameters<typeof serveAsOwner>[0]>();
await (owner ? serveAsOwner(owner) : main());
