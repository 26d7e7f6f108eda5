// Simulates the overhead of `deadOnRefusal`. Target: no extra idle packets; at 5 % loss, at most 50 % more connections.

import { parseArgs } from 'node:util';
import { CALM, Cluster, type HostOptions, hostName } from '../src/sim/index.ts';
import { Report, round } from './support/report.ts';
import { RULES } from './support/rules.ts';

interface Sent {
	readonly packets: number;
	readonly streams: number;
}

function sent(nodes: number, minutes: number, loss: number, host: HostOptions): Sent {
	const cluster = new Cluster({ seed: 1, host, weather: { ...CALM, loss } });
	let streams = 0;
	cluster.observe({
		stream: (_host, output) => {
			if (output.type === 'open') streams++;
		},
	});
	cluster.addAcquainted(Array.from({ length: nodes }, (_, i) => hostName(i)));
	cluster.run(minutes * 60_000);
	return { packets: cluster.packets, streams };
}

const { values } = parseArgs({
	options: {
		nodes: { type: 'string', default: '10' },
		minutes: { type: 'string', default: '10' },
		losses: { type: 'string', default: '0,0.05' },
		json: { type: 'boolean', default: false },
	},
});
const [nodes, minutes] = [Number(values.nodes), Number(values.minutes)];
const report = new Report(
	`${nodes} idle members for ${minutes} simulated minutes. Target: as many packets with refusals as evidence as without, and at 5 % loss at most 1.5 times as many connections.`,
	values.json,
);
for (const loss of values.losses.split(',').map(Number)) {
	const before = sent(nodes, minutes, loss, RULES.without);
	const after = sent(nodes, minutes, loss, RULES.with);
	report.add({
		'loss, %': round(100 * loss),
		'packets without': before.packets,
		'packets with': after.packets,
		'connections without': before.streams,
		'connections with': after.streams,
	});
}
report.print();
