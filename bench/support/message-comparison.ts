// Runs the same work on groups of processes in turns, and reports their CPU time and its ratio.

import { Group, type Layout, type Result, type Round } from './message-group.ts';
import { brokerOf, type Setup } from './message-systems.ts';
import { type Report, type Row, round } from './report.ts';

export interface Work {
	readonly what: string;
	readonly warmUp: Round;
	readonly round: Round;
}

/** Works that share their processes. */
export interface Comparison extends Partial<Layout> {
	/** Ours comes first. The ratio is to the cheapest of those with a broker. */
	readonly systems: readonly [Setup['system'], Setup['system'], ...Setup['system'][]];
	readonly receivers: number;
	readonly works: readonly Work[];
}

const NAMES: Readonly<Record<Setup['system'], string>> = {
	mesh: 'mesh',
	meshTraced: 'mesh',
	meshUnsampled: 'mesh',
	meshAdapter: 'mesh',
	redis: 'Redis',
	redisTuned: 'Redis tuned',
	redisAdapter: 'Redis',
	nats: 'NATS',
	natsTuned: 'NATS tuned',
	tcp: 'TCP',
};

/** After a warm-up the groups take turns, so that they see the same load. Returns the median round of each. */
export async function inTurns(
	groups: readonly Group[],
	{ warmUp, round }: Omit<Work, 'what'>,
	turns: number,
): Promise<Result[]> {
	for (const group of groups) await group.measure(warmUp);
	const rounds = groups.map((): Result[] => []);
	const idleUs = groups.map((): number[] => []);
	for (let turn = 0; turn < turns; turn++) {
		for (const [i, group] of groups.entries()) {
			rounds[i]!.push(await group.measure(round));
			idleUs[i]!.push(round.method === 'pace' ? (await group.measure({ ...round, method: 'wait' })).us : 0);
		}
	}
	const medians = rounds.map((results) => results.sort((a, b) => a.us - b.us)[turns >> 1]!);
	// The lowest, because one garbage collection in an idle round can cost more than all messages of a round.
	return medians.map((result, i) => ({ ...result, us: result.us - Math.min(...idleUs[i]!) }));
}

/** `baseline` is this program with the library of an earlier commit. */
export async function compare(report: Report, comparison: Comparison, turns: number, baseline?: string): Promise<void> {
	const { systems, works, certificate, ...layout } = comparison;
	const groupOf = (system: Setup['system']): Group => new Group({ ...layout, certificate, system });
	const groups = await Promise.all(systems.map((system) => groupOf(system).start()));
	if (baseline) groups.push(await groupOf(systems[0]).start(baseline));
	for (const work of works) {
		const { what } = work;
		report.progress(what);
		const results = await inTurns(groups, work, turns);
		if (baseline) report.against(what, results[0]!.us, results.at(-1)!.us);
		report.add({ what, ...figuresOf(systems, results) });
	}
	await Promise.all(groups.map((group) => group.stop()));
}

function figuresOf(systems: Comparison['systems'], results: readonly Result[]): Row {
	const columns = (unit: string, field: keyof Result): Row =>
		Object.fromEntries(systems.map((system, i) => [`${NAMES[system]} ${unit}`, round(results[i]![field])]));
	const ours = results[0]!;
	const brokersUs = systems.flatMap((system, i) => (brokerOf(system) ? [results[i]!.us] : []));
	return {
		...columns('µs', 'us'),
		ratio: Number((ours.us / Math.min(...brokersUs)).toFixed(2)),
		...(ours.delayMs > 0 ? columns('delay ms', 'delayMs') : columns('per s', 'perSecond')),
	};
}
