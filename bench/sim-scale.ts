// Measures the simulator's speed and memory use, for up to 10,000 nodes.

import { parseArgs } from 'node:util';
import { CALM, Cluster, type LinkWeather } from '../src/sim/index.ts';
import { Report, type Row, round } from './support/report.ts';

interface Run {
	readonly nodes: number;
	readonly seconds: number;
	readonly weather: LinkWeather;
	/** Whether to crash one process after the cluster has settled. */
	readonly crash: boolean;
}

/** Wait for the startup gossip to finish before the crash. */
const SETTLE_MS = 10_000;
/** Small clusters run longer, so that every size sends at least about 600,000 packets. */
const LEAST_SECONDS = 60;
const LEAST_NODE_SECONDS = 60_000;
const GIB = 2 ** 30;

/** Measures both wall-clock and CPU time, which differ on a shared machine. */
class Stopwatch {
	#wall = performance.now();
	#cpu = process.cpuUsage();

	lap(): { readonly wallS: number; readonly cpuS: number } {
		const [wall, { user, system }] = [performance.now(), process.cpuUsage(this.#cpu)];
		const lap = { wallS: (wall - this.#wall) / 1e3, cpuS: (user + system) / 1e6 };
		this.#wall = wall;
		this.#cpu = process.cpuUsage();
		return lap;
	}
}

function measure(report: Report, { nodes, seconds, weather, crash }: Run): Row {
	const watch = new Stopwatch();
	const before = heldBytes();
	const cluster = new Cluster({ seed: 1, weather, host: { streams: false } });
	let dead = 0;
	cluster.observe({
		event: (_host, event) => {
			if (event.type === 'state' && event.to === 'dead') dead++;
		},
	});
	// Start with complete views, so that joining is not measured.
	const hosts = cluster.addAcquainted(Array.from({ length: nodes }, (_, i) => `n${i}`));
	const setUp = watch.lap();
	report.progress(`${nodes} nodes are set up after ${round(setUp.wallS)} s`);
	cluster.run(SETTLE_MS);
	if (crash) cluster.kill(hosts[0]!);
	cluster.run(seconds * 1_000 - SETTLE_MS);
	const run = watch.lap();
	if (crash && dead !== nodes - 1) throw new Error(`${dead} of ${nodes - 1} views hold the crashed member dead`);
	return {
		nodes,
		weather: `${weather.loss === 0 ? 'calm' : `${weather.loss * 100} % loss`}${crash ? ', one crash' : ''}`,
		'set-up s': round(setUp.wallS),
		'run s': round(run.wallS),
		'CPU s': round(setUp.cpuS + run.cpuS),
		'simulated packets a CPU s': Math.round(cluster.packets / run.cpuS),
		'bytes per view': round((heldBytes() - before) / nodes ** 2),
		'largest RSS GiB': round((process.resourceUsage().maxRSS * 1_024) / GIB),
	};
}

/** Returns the live memory on the heap and in typed arrays. */
function heldBytes(): number {
	gc?.();
	const { heapUsed, arrayBuffers } = process.memoryUsage();
	return heapUsed + arrayBuffers;
}

const { values } = parseArgs({
	options: {
		nodes: { type: 'string', default: '10,100,1000' },
		seconds: { type: 'string' },
		loss: { type: 'string', default: '0' },
		crash: { type: 'boolean', default: false },
		json: { type: 'boolean', default: false },
	},
});
const report = new Report('Packets only (no TCP), the defaults otherwise.', values.json);
const weather = { ...CALM, loss: Number(values.loss) };
// Warm up the JIT compiler.
measure(report, { nodes: 30, seconds: 600, weather, crash: false });
for (const nodes of values.nodes.split(',').map(Number)) {
	const seconds = Number(values.seconds ?? Math.max(LEAST_SECONDS, LEAST_NODE_SECONDS / nodes));
	report.add(measure(report, { nodes, seconds, weather, crash: values.crash }));
}
report.print();
