// Simulates crashes and compares the time to the first suspicion with SWIM's expected value and worst-case bound.

import { parseArgs } from 'node:util';
import { Cluster, quantile, type SimHost } from '../src/sim/index.ts';
import { type Random, randomBelow, seededRandom } from '../src/swim/index.ts';
import { Report, type Row, round } from './support/report.ts';

const PERIOD_MS = 200;
/** An unanswered probe fails at the end of its period. */
const PROBE_MS = PERIOD_MS;
/** Expected number of periods until some member probes the crashed one (SWIM §3.1). */
const SWIM_PERIODS = Math.E / (Math.E - 1);
/** Time for the startup gossip to finish and the probe rounds to desynchronize. */
const SETTLE_MS = 5_000;
/** At most 1 % of the members crash in a run, to keep the cluster size nearly constant. */
const MEMBERS_PER_CRASH = 100;

interface Detection {
	/** Time from the crash to the start of the first failed probe; negative if its ping was already in flight. */
	readonly waitedMs: number;
	/** From the crash to the first suspicion in any view. */
	readonly suspectedMs: number;
}

/** Crashes members one at a time, each at a random point in the probe period. */
function crashes(nodes: number, most: number, seed: number): Detection[] {
	const cluster = new Cluster({ seed, host: { streams: false } });
	const random = seededRandom(seed);
	const hosts = cluster.addAcquainted(Array.from({ length: nodes }, (_, i) => `n${i}`));
	const seen: Detection[] = [];
	let victim: { readonly host: SimHost; readonly at: number } | undefined;
	cluster.observe({
		event: (_host, event, at) => {
			if (event.type !== 'state' || event.to !== 'suspect' || event.member.name !== victim?.host.name) return;
			if (event.why.code !== 'probe-failed') throw new Error(`${victim.host.name}: suspected by ${event.why.code}`);
			seen.push({ waitedMs: event.why.sentAt - victim.at, suspectedMs: at - victim.at });
			victim = undefined;
		},
	});
	cluster.run(SETTLE_MS);
	for (let i = 0; i < most; i++) {
		cluster.run(2 * PERIOD_MS + drawnPart(random, PERIOD_MS));
		const [host] = hosts.splice(randomBelow(random, hosts.length), 1);
		victim = { host: host!, at: cluster.now };
		cluster.kill(host!);
		cluster.runUntil(() => victim === undefined, boundMs(nodes));
		if (victim) throw new Error(`${nodes} nodes, seed ${seed}: ${host!.name} was not suspected within the bound`);
	}
	return seen;
}

/** With round-robin probing, two probes of the same member are at most 2n - 1 periods apart. */
function boundMs(nodes: number): number {
	return (2 * nodes - 1) * PERIOD_MS + PROBE_MS;
}

function drawnPart(random: Random, of: number): number {
	return (randomBelow(random, 1_000) / 1_000) * of;
}

function rowOf(nodes: number, seen: readonly Detection[]): Row {
	const mean = (of: (detection: Detection) => number): number =>
		seen.reduce((sum, detection) => sum + of(detection), 0) / seen.length;
	const times = seen.map(({ suspectedMs }) => suspectedMs).sort((a, b) => a - b);
	const expectedMs = SWIM_PERIODS * PERIOD_MS + PROBE_MS;
	const meanMs = mean(({ suspectedMs }) => suspectedMs);
	return {
		nodes,
		crashes: seen.length,
		'a probe begins, mean ms': round(mean(({ waitedMs }) => waitedMs)),
		'suspected, mean ms': round(meanMs),
		p50: round(quantile(times, 0.5)!),
		p99: round(quantile(times, 0.99)!),
		worst: round(times.at(-1)!),
		'SWIM expects': round(expectedMs),
		ratio: round(meanMs / expectedMs),
		'bound ms': boundMs(nodes),
	};
}

const { values } = parseArgs({
	options: {
		nodes: { type: 'string', default: '10,100,1000' },
		crashes: { type: 'string', default: '200' },
		json: { type: 'boolean', default: false },
	},
});
const report = new Report(
	'A process crashes in an idle cluster: the mean time to the first suspicion against e / (e - 1) periods and one period for the probe, the worst against 2 n - 1 periods and one for the probe. Packets only (no TCP), no faults, the defaults otherwise (200 ms).',
	values.json,
);
for (const nodes of values.nodes.split(',').map(Number)) {
	const seen: Detection[] = [];
	const perRun = Math.max(1, Math.floor(nodes / MEMBERS_PER_CRASH));
	for (let seed = 1; seen.length < Number(values.crashes); seed++) {
		report.progress(`${nodes} nodes: ${seen.length} of ${values.crashes} crashes`);
		seen.push(...crashes(nodes, Math.min(perRun, Number(values.crashes) - seen.length), seed));
	}
	report.add(rowOf(nodes, seen));
}
report.print();
