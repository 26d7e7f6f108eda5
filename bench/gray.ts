// Simulates gray failures: 1 % of members have lossy or one-way links.

import { parseArgs } from 'node:util';
import { type Cluster, hostName, type LinkRule } from '../src/sim/index.ts';
import { clusterWith } from '../test/support/without.ts';
import { editsOf, VARIANTS } from '../test/support/without-list.ts';
import { Report, type Row, round } from './support/report.ts';

/** A kind of gray failure, as inbound and outbound packet loss of the faulty members. */
interface Gray {
	readonly key: string;
	readonly name: string;
	/** Loss rate, 0 to 1, as a function of the time since the fault began. */
	readonly inLoss: (atMs: number) => number;
	readonly outLoss: (atMs: number) => number;
}

const FLIP_MS = 20_000;
const GRAYS: readonly Gray[] = [
	{ key: 'lossy', name: '80 % loss, both ways', inLoss: () => 0.8, outLoss: () => 0.8 },
	{ key: 'deaf', name: 'nothing comes in', inLoss: () => 1, outLoss: () => 0 },
	{ key: 'mute', name: 'nothing goes out', inLoss: () => 0, outLoss: () => 1 },
	{
		key: 'flapping',
		name: 'ingress 20 s off, 20 s on',
		inLoss: (at) => (Math.floor(at / FLIP_MS) % 2 === 0 ? 1 : 0),
		outLoss: () => 0,
	},
];
const SETTLE_MS = 5_000;
const SAMPLE_MS = 1_000;

/** The result of one run. Only the views of healthy members count, unless noted otherwise. */
interface Outcome {
	/** Healthy members that were ever dead in any view, including those of faulty members. */
	readonly evictedAnywhere: number;
	/** Healthy members that were ever dead in a healthy member's view. */
	readonly evicted: number;
	/** Fraction of views in which a faulty member is dead: the mean over the second half, and the final value. */
	readonly deadShare: number;
	readonly deadAtEnd: number;
	/** Fraction of views in which a faulty member is suspect: the mean over the second half. */
	readonly suspectShare: number;
	/** Time until the faulty members were first dead in half of the views; undefined if never. */
	readonly halfDeadMs: number | undefined;
	/** Dead-to-alive transitions of a faulty member, per view and minute. */
	readonly returnsPerMinute: number;
	/** Changes to the set of live members, per view and minute. */
	readonly changesPerMinute: number;
	/** Refutations by healthy members per minute, in the whole cluster. */
	readonly refutationsPerMinute: number;
}

/** Counts evictions, recoveries and refutations. */
class Watch {
	readonly #faulty: ReadonlySet<string>;
	readonly #evicted = new Set<string>();
	readonly #evictedAnywhere = new Set<string>();
	#deadViews = 0;
	#suspectViews = 0;
	returns = 0;
	changes = 0;
	refutations = 0;

	constructor(cluster: Cluster, faulty: ReadonlySet<string>) {
		this.#faulty = faulty;
		cluster.observe({
			event: (by, event) => {
				const isHealthy = !faulty.has(by.name);
				if (event.type === 'refuted' && isHealthy) this.refutations++;
				if (event.type !== 'state') return;
				if (isHealthy && faulty.has(event.member.name))
					this.#suspectViews += Number(event.to === 'suspect') - Number(event.from === 'suspect');
				if (event.to === 'dead') this.#died(event.member.name, isHealthy);
				else if (event.from === 'dead' && event.to === 'alive' && isHealthy) this.#returned(event.member.name);
			},
		});
	}

	get evicted(): number {
		return this.#evicted.size;
	}

	get evictedAnywhere(): number {
		return this.#evictedAnywhere.size;
	}

	/** Returns the fractions of healthy views in which a faulty member is dead or suspect. */
	shares(healthy: number): { readonly dead: number; readonly suspect: number } {
		const views = healthy * this.#faulty.size;
		return { dead: this.#deadViews / views, suspect: this.#suspectViews / views };
	}

	#died(name: string, isHealthyView: boolean): void {
		if (isHealthyView) this.changes++;
		if (this.#faulty.has(name)) {
			if (isHealthyView) this.#deadViews++;
			return;
		}
		this.#evictedAnywhere.add(name);
		if (isHealthyView) this.#evicted.add(name);
	}

	#returned(name: string): void {
		this.changes++;
		if (!this.#faulty.has(name)) return;
		this.#deadViews--;
		this.returns++;
	}
}

/** Applies the failure to the links of the faulty members. */
function impair(cluster: Cluster, faulty: ReadonlySet<string>, { inLoss, outLoss }: Gray): void {
	const beganAt = cluster.now;
	const impose = (isFaultyLink: LinkRule['applies'], loss: Gray['inLoss']): void => {
		cluster.network.impose({
			applies: (from, to) => loss(cluster.now - beganAt) > 0 && isFaultyLink(from, to),
			get packetLoss() {
				return loss(cluster.now - beganAt);
			},
			// Assume that TCP cannot connect at 80 % packet loss or more.
			streams: false,
		});
	};
	impose((_from, to) => faulty.has(to.name), inLoss);
	impose((from) => faulty.has(from.name), outLoss);
}

/** @throws {RangeError} with fewer than 100 nodes, because 1 % of them must be faulty. */
function measure(cluster: Cluster, gray: Gray, nodes: number, durationMs: number): Outcome {
	const count = Math.floor(nodes / 100);
	if (count < 1) throw new RangeError(`nodes: ${nodes} is not at least 100`);
	const hosts = cluster.addAcquainted(Array.from({ length: nodes }, (_, i) => hostName(i)));
	const faulty = new Set(hosts.slice(0, count).map(({ name }) => name));
	cluster.run(SETTLE_MS);
	const watch = new Watch(cluster, faulty);
	impair(cluster, faulty, gray);
	const healthy = nodes - count;
	const shares: ReturnType<Watch['shares']>[] = [];
	for (let at = 0; at < durationMs; at += SAMPLE_MS) {
		cluster.run(SAMPLE_MS);
		shares.push(watch.shares(healthy));
	}
	const late = shares.slice(shares.length >> 1);
	const halfAt = shares.findIndex(({ dead }) => dead >= 0.5);
	const minutes = durationMs / 60_000;
	return {
		evictedAnywhere: watch.evictedAnywhere,
		evicted: watch.evicted,
		deadShare: mean(late.map(({ dead }) => dead)),
		deadAtEnd: shares.at(-1)!.dead,
		suspectShare: mean(late.map(({ suspect }) => suspect)),
		halfDeadMs: halfAt < 0 ? undefined : (halfAt + 1) * SAMPLE_MS,
		returnsPerMinute: watch.returns / healthy / count / minutes,
		changesPerMinute: watch.changes / healthy / minutes,
		refutationsPerMinute: watch.refutations / minutes,
	};
}

function mean(values: readonly number[]): number {
	return values.reduce((sum, value) => sum + value, 0) / values.length;
}

function rowOf({ name }: Gray, runs: readonly Outcome[]): Row {
	const half = runs.flatMap(({ halfDeadMs }) => halfDeadMs ?? []);
	const percent = (of: (run: Outcome) => number): number => round(100 * mean(runs.map(of)));
	return {
		faulty: name,
		runs: runs.length,
		'healthy evicted': runs.reduce((sum, { evicted }) => sum + evicted, 0),
		'in faulty views': runs.reduce((sum, { evictedAnywhere, evicted }) => sum + evictedAnywhere - evicted, 0),
		'dead in half of views, s': half.length === 0 ? 'never' : round(mean(half) / 1_000),
		'dead later, %': percent(({ deadShare }) => deadShare),
		'dead at end, %': percent(({ deadAtEnd }) => deadAtEnd),
		'suspect later, %': percent(({ suspectShare }) => suspectShare),
		'returns of one/min': round(mean(runs.map(({ returnsPerMinute }) => returnsPerMinute))),
		'view changes/min': round(mean(runs.map(({ changesPerMinute }) => changesPerMinute))),
		'refutations/min': round(mean(runs.map(({ refutationsPerMinute }) => refutationsPerMinute))),
	};
}

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			nodes: { type: 'string', default: '100' },
			seconds: { type: 'string', default: '120' },
			seeds: { type: 'string', default: '3' },
			faults: { type: 'string', default: GRAYS.map(({ key }) => key).join() },
			variant: { type: 'string', default: 'all on' },
			first: { type: 'string', default: '1' },
			json: { type: 'boolean', default: false },
		},
	});
	const [nodes, seeds, first] = [Number(values.nodes), Number(values.seeds), Number(values.first)];
	const variant = VARIANTS.find(({ name }) => name === values.variant);
	if (!variant) throw new RangeError(`--variant is one of: ${VARIANTS.map(({ name }) => name).join(', ')}`);
	const Kind = await clusterWith(editsOf(variant));
	const report = new Report(
		`${nodes} nodes at the defaults, 1 % with gray failures. Rules: ${variant.name}; ${values.seconds} s, seeds ${first} to ${first + seeds - 1}.`,
		values.json,
	);
	for (const gray of GRAYS.filter(({ key }) => values.faults.split(',').includes(key))) {
		const runs: Outcome[] = [];
		for (let seed = first; seed < first + seeds; seed++) {
			report.progress(`${gray.name}: seed ${seed}`);
			runs.push(measure(new Kind({ seed }), gray, nodes, Number(values.seconds) * 1_000));
		}
		report.add(rowOf(gray, runs));
	}
	report.print();
}

await runBench();
