// Measures the CPU time of five nodes for a simulated minute under longbow-mesh/testing. Target: 0.5 s.

import { parseArgs } from 'node:util';
import { runCluster } from '../src/testing/index.ts';
import { Report, round, timing } from './support/report.ts';

const NODES = 5;
const RUNS = 10;
const TARGET_MS = 500;

async function cpuMs(seed: number): Promise<number> {
	const before = process.cpuUsage();
	await runCluster({ seed }, async (cluster) => {
		for (let i = 0; i < NODES; i++) await cluster.start({ name: `n${i}` });
		await Promise.all(cluster.nodes.map((mesh) => mesh.ready({ members: NODES })));
		await cluster.sleep(60_000);
	});
	const { user, system } = process.cpuUsage(before);
	return round((user + system) / 1_000);
}

const { values } = parseArgs({ options: { json: { type: 'boolean', default: false } } });
const report = new Report(`${NODES} nodes join and run for a simulated minute; the first run is cold.`, values.json);
const times: number[] = [];
for (let seed = 1; seed <= RUNS; seed++) times.push(await cpuMs(seed));
report.add(timing('CPU time', times));
const slowest = Math.max(...times);
report.target(`at most ${TARGET_MS} ms of CPU time`, `${slowest} ms in the slowest run`, slowest <= TARGET_MS);
report.print();
