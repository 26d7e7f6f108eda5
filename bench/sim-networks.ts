// False suspicions, route stability and crash detection with distant regions and regular pauses, simulated.

import { parseArgs } from 'node:util';
import { type Conditions, MeasuredCluster } from '../test/support/networks.ts';
import { Report, round, spread } from './support/report.ts';

const { values } = parseArgs({
	options: {
		minutes: { type: 'string', default: '10' },
		runs: { type: 'string', default: '11' },
		json: { type: 'boolean', default: false },
	},
});
const [minutes, runs] = [Number(values.minutes), Number(values.runs)];

const CASES: readonly (Conditions & { readonly name: string; readonly killed?: number })[] = [
	{ name: 'LAN', nodes: 5 },
	{ name: 'LAN', nodes: 30 },
	{ name: 'LAN, two killed at once', nodes: 4, killed: 2 },
	{ name: 'pauses of 300 ms', nodes: 5, pauseMs: 300 },
	{ name: 'pauses of 500 ms', nodes: 30, pauseMs: 500 },
	{ name: 'pauses of 1 s', nodes: 5, pauseMs: 1_000 },
	{ name: 'round trip 80 ms', nodes: 5, rttMs: 80 },
	{ name: 'round trip 150 ms', nodes: 5, rttMs: 150 },
	{ name: 'round trip 300 ms', nodes: 5, rttMs: 300 },
	{ name: 'round trip 300 ms', nodes: 30, rttMs: 300 },
];

const report = new Report(
	`Default options: ${minutes} simulated minutes without a failure, and medians of ${runs} kills.`,
	values.json,
);
for (const conditions of CASES) {
	const { name, nodes, killed } = conditions;
	report.progress(name);
	const steady = new MeasuredCluster(conditions);
	steady.cluster.run(minutes * 60_000);
	const suspicions = steady.events.filter(({ type }) => type === 'refuted').length;
	const kills = Array.from({ length: runs }, (_, i) => new MeasuredCluster(conditions, i + 1).crash(killed));
	report.add({
		network: name,
		members: nodes,
		'false suspicions per hour': round((suspicions * 60) / minutes),
		'false failovers per node and minute': round(steady.failovers / nodes / minutes),
		'kill to avoided, ms': Math.round(spread(kills.map(({ avoidedMs }) => avoidedMs)).median),
		'kill to dead, ms': Math.round(spread(kills.map(({ deadMs }) => deadMs)).median),
	});
}
report.print();
