// Repeats the Lifeguard experiment, and compares the false deaths with those of plain SWIM.

import { parseArgs } from 'node:util';
import { seededRandom, shuffle } from '../src/base/index.ts';
import { type Cluster, type HostOptions, hostName, type SimHost } from '../src/sim/index.ts';
import { clusterWith } from '../test/support/without.ts';
import { editsOf, VARIANTS, type Variant } from '../test/support/without-list.ts';
import { Report, type Row, round, spread } from './support/report.ts';

type ClusterClass = typeof Cluster;

/** `stopped`: the process does not run. `blocked`: its timers run, but its packets are held until the anomaly ends. */
type Anomaly = 'stopped' | 'blocked';

/** One experiment: a set of processes stalls and recovers periodically, in lockstep (Lifeguard §V). */
interface Stress {
	readonly anomaly: Anomaly;
	readonly host: HostOptions;
	readonly seed: number;
	/** C, D and I of the paper. */
	readonly stalled: number;
	readonly stallMs: number;
	readonly betweenMs: number;
}

/** False positives about members that never stalled. Every transition in every view counts. */
interface Harm {
	/** Deaths of healthy members in views of healthy members: the paper's FP-. */
	readonly atHealthy: number;
	/** Deaths of healthy members in any view: the paper's FP. */
	readonly anywhere: number;
	/** Suspicions of healthy members in views of healthy members. */
	readonly suspicions: number;
	/** Packets sent per node and second. */
	readonly packetsPerS: number;
}

const NODES = 128;
const SETTLE_MS = 2_000;
const STRESS_MS = 120_000;

const PROFILES: Readonly<Record<string, HostOptions>> = {
	default: { suspicionTimeoutMs: 'auto' },
	lan: { suspicionTimeoutMs: 'auto', protocolPeriodMs: 1_000, ackTimeoutMs: 500 },
};

function acquainted(Kind: ClusterClass, host: HostOptions, seed: number): { cluster: Cluster; hosts: SimHost[] } {
	const cluster = new Kind({ seed, host });
	const hosts = cluster.addAcquainted(Array.from({ length: NODES }, (_, i) => hostName(i)));
	cluster.run(SETTLE_MS);
	return { cluster, hosts };
}

/** Returns a function that starts the anomaly on the affected hosts for a given duration. */
function injectAnomaly(cluster: Cluster, affected: readonly SimHost[], anomaly: Anomaly): (forMs: number) => void {
	if (anomaly === 'stopped') {
		return (forMs) => {
			for (const host of affected) cluster.stall(host, forMs);
		};
	}
	const isAffected = new Set(affected.map(({ name }) => name));
	let until = 0;
	const { network } = cluster;
	const deliver = network.deliveries.bind(network);
	network.deliveries = (from, to, bytes) => {
		const restMs = until - cluster.now;
		const delays = deliver(from, to, bytes);
		if (restMs <= 0) return delays;
		if (isAffected.has(from.name)) return delays.map((delay) => restMs + delay);
		return isAffected.has(to.name) ? delays.map((delay) => Math.max(restMs, delay)) : delays;
	};
	network.impose({
		applies: (from, to) => cluster.now < until && (isAffected.has(from.name) || isAffected.has(to.name)),
		packetLoss: 0,
		streams: false,
	});
	return (forMs) => {
		until = cluster.now + forMs;
	};
}

function stress(Kind: ClusterClass, { anomaly, host, seed, stalled, stallMs, betweenMs }: Stress): Harm {
	const { cluster, hosts } = acquainted(Kind, host, seed);
	const order = hosts.map((_, i) => i);
	shuffle(seededRandom(seed), order, order.length);
	const affected = order.slice(0, stalled).map((i) => hosts[i]!);
	const isAffected = new Set(affected.map(({ name }) => name));
	const harm = { atHealthy: 0, anywhere: 0, suspicions: 0 };
	cluster.observe({
		event(by, event) {
			if (event.type !== 'state' || isAffected.has(event.member.name)) return;
			const isHealthyView = !isAffected.has(by.name);
			if (event.to === 'suspect' && isHealthyView) harm.suspicions++;
			if (event.to !== 'dead') return;
			harm.anywhere++;
			if (isHealthyView) harm.atHealthy++;
		},
	});
	const startAnomaly = injectAnomaly(cluster, affected, anomaly);
	const [packets, beganAt] = [cluster.packets, cluster.now];
	while (cluster.now < beganAt + STRESS_MS) {
		startAnomaly(stallMs);
		cluster.run(stallMs + betweenMs);
	}
	return { ...harm, packetsPerS: (1_000 * (cluster.packets - packets)) / (cluster.now - beganAt) / NODES };
}

/** Crash detection times in an otherwise healthy cluster, which show the cost of each feature. */
interface Noticed {
	readonly suspectMs: number;
	readonly deadMs: number;
	readonly deadEverywhereMs: number;
}

function crashes(Kind: ClusterClass, host: HostOptions, seed: number, count: number): Noticed[] {
	const { cluster, hosts } = acquainted(Kind, host, seed);
	return hosts.slice(0, count).map((victim) => {
		const crashedAt = cluster.now;
		const at = { suspect: Number.NaN, dead: Number.NaN, lastDead: Number.NaN };
		let holders = cluster.hosts.size - 1;
		cluster.observe({
			event(_by, event) {
				if (event.type !== 'state' || event.member.name !== victim.name || holders === 0) return;
				if (event.to === 'suspect' && Number.isNaN(at.suspect)) at.suspect = cluster.now;
				if (event.to !== 'dead') return;
				holders--;
				if (Number.isNaN(at.dead)) at.dead = cluster.now;
				at.lastDead = cluster.now;
			},
		});
		cluster.kill(victim);
		if (cluster.runUntil(() => holders === 0, CRASH_MS_MAX) === undefined)
			throw new Error(`${victim.name} is not dead everywhere after ${CRASH_MS_MAX} ms`);
		// Vary the time of the next crash relative to the probe period.
		cluster.run(1_000 + 37 * (Number(victim.name.slice(1)) + 1));
		return {
			suspectMs: at.suspect - crashedAt,
			deadMs: at.dead - crashedAt,
			deadEverywhereMs: at.lastDead - crashedAt,
		};
	});
}

const CRASH_MS_MAX = 300_000;

interface Grid extends Pick<Stress, 'anomaly' | 'host'> {
	readonly stalled: readonly number[];
	readonly stallMs: readonly number[];
	readonly betweenMs: readonly number[];
	readonly seeds: readonly number[];
}

/** Returns all combinations of duration, interval and seed. */
function stresses(grid: Grid, stalled: number): Stress[] {
	const { anomaly, host } = grid;
	return grid.stallMs.flatMap((stallMs) =>
		grid.betweenMs.flatMap((betweenMs) =>
			grid.seeds.map((seed) => ({ anomaly, host, seed, stalled, stallMs, betweenMs })),
		),
	);
}

/** For each number of stalled processes, sums deaths and suspicions and averages the packet rate over all runs. */
function stressAll(Kind: ClusterClass, grid: Grid, progress: (stress: Stress) => void): Map<number, Harm> {
	return new Map(
		grid.stalled.map((stalled) => {
			const runs = stresses(grid, stalled).map((each) => {
				progress(each);
				return stress(Kind, each);
			});
			const sum = (of: (harm: Harm) => number): number => runs.reduce((total, harm) => total + of(harm), 0);
			const harm: Harm = {
				atHealthy: sum(({ atHealthy }) => atHealthy),
				anywhere: sum(({ anywhere }) => anywhere),
				suspicions: sum(({ suspicions }) => suspicions),
				packetsPerS: sum(({ packetsPerS }) => packetsPerS) / runs.length,
			};
			return [stalled, harm];
		}),
	);
}

const COUNTS: readonly (readonly [heading: string, key: keyof Harm])[] = [
	['false deaths at healthy', 'atHealthy'],
	['false deaths anywhere', 'anywhere'],
	['false suspicions at healthy', 'suspicions'],
	['packets/s', 'packetsPerS'],
];

function addRows(report: Report, results: ReadonlyMap<string, ReadonlyMap<number, Harm>>): void {
	for (const [heading, key] of COUNTS) {
		for (const [variant, sums] of results) {
			const cells = [...sums].map(([stalled, harm]) => [`C = ${stalled}`, round(harm[key])] as const);
			const row: Row = { counted: heading, variant, ...Object.fromEntries(cells) };
			const all = [...sums.values()].reduce((sum, harm) => sum + harm[key], 0);
			report.add(key === 'packetsPerS' ? row : { ...row, all });
		}
	}
}

async function addCrashRows(
	report: Report,
	variants: readonly Variant[],
	host: HostOptions,
	count: number,
): Promise<void> {
	for (const variant of variants) {
		report.progress(`${variant.name}: crashes`);
		const noticed = crashes(await clusterWith(editsOf(variant)), host, 1, count);
		const median = (of: (one: Noticed) => number): number => round(spread(noticed.map(of)).median);
		report.add({
			variant: variant.name,
			crashes: count,
			'suspected, ms': median(({ suspectMs }) => suspectMs),
			'declared dead, ms': median(({ deadMs }) => deadMs),
			'dead in every view, ms': median(({ deadEverywhereMs }) => deadEverywhereMs),
			'latest, ms': round(spread(noticed.map(({ deadEverywhereMs }) => deadEverywhereMs)).max),
		});
	}
}

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			profile: { type: 'string', default: 'lan' },
			anomaly: { type: 'string', default: 'blocked' },
			stalled: { type: 'string', default: '1,8' },
			for: { type: 'string', default: '2048,32768' },
			between: { type: 'string', default: '4096' },
			seeds: { type: 'string', default: '1' },
			variants: { type: 'string', default: VARIANTS.map(({ name }) => name).join() },
			crashes: { type: 'string', default: '0' },
			json: { type: 'boolean', default: false },
		},
	});
	const numbers = (list: string): number[] => list.split(',').map(Number);
	const variants = VARIANTS.filter(({ name }) => values.variants.split(',').includes(name));
	const host = PROFILES[values.profile];
	if (!host || variants.length === 0) throw new RangeError('--profile is default or lan, --variants some of the list');
	const crashCount = Number(values.crashes);
	const report = new Report(
		crashCount > 0
			? `Detection time of a crash among ${NODES} healthy nodes, profile ${values.profile}.`
			: `${NODES} nodes, profile ${values.profile}; C of them ${values.anomaly} for ${values.for} ms, ${values.between} ms apart, 120 s, seeds ${values.seeds}.`,
		values.json,
	);
	if (crashCount > 0) await addCrashRows(report, variants, host, crashCount);
	else {
		const grid: Grid = {
			anomaly: values.anomaly === 'stopped' ? 'stopped' : 'blocked',
			host,
			stalled: numbers(values.stalled),
			stallMs: numbers(values.for),
			betweenMs: numbers(values.between),
			seeds: numbers(values.seeds),
		};
		const results = new Map<string, Map<number, Harm>>();
		for (const variant of variants) {
			const progress = ({ stalled, stallMs, seed }: Stress): void =>
				report.progress(`${variant.name}: ${stalled} for ${stallMs} ms, seed ${seed}`);
			results.set(variant.name, stressAll(await clusterWith(editsOf(variant)), grid, progress));
		}
		addRows(report, results);
	}
	report.print();
}

await runBench();
