// Measures the recovery after most hosts are lost at once, and the harm when a cut-off minority returns.
//   npm run bench -- mass-loss [sizes] [minority] [real] [--seeds 3] [--large] [--turns 0,300] [--mixed COMMIT] [--json]
// The first two parts are simulated. The third needs root, iproute2 and nftables.

import { parseArgs } from 'node:util';
import { FLEET_PROGRAM, SECOND_HALF } from '../test/netns/support/fleet.ts';
import { missingRequirement } from '../test/netns/support/requirements.ts';
import { buildBaseline, buildCurrent } from './support/baseline.ts';
import { silenceFleet, type TrialOutcome } from './support/real-loss.ts';
import { Report, type Row } from './support/report.ts';
import { type Absence, cutOffMinority, loseHosts } from './support/simulated-loss.ts';

const { values, positionals } = parseArgs({
	allowPositionals: true,
	options: {
		seeds: { type: 'string', default: '3' },
		/** Adds 667 survivors of 1,000, which take minutes to simulate. */
		large: { type: 'boolean', default: false },
		/** The lengths of the real survivors' turns in milliseconds, one run for each. 0 is idle. */
		turns: { type: 'string', default: '0,300' },
		/** Half of the real nodes, with one of the survivors, run this commit. */
		mixed: { type: 'string' },
		/** Only checks that the program runs. */
		smoke: { type: 'boolean', default: false },
		json: { type: 'boolean', default: false },
	},
});

const LOSSES: readonly (readonly [survivors: number, size: number])[] = [
	[1, 20],
	[1, 60],
	[1, 200],
	[3, 60],
	[20, 60],
	[3, 200],
	[100, 300],
	[3, 1_000],
	...(values.large ? [[667, 1_000] as const] : []),
];
/** Larger clusters are slow to simulate, and get one seed. */
const MAX_REPEATED_SIZE = 300;
const PARTITIONED_SIZE = 50;
const MINORITIES: readonly number[] = [1, 3, 17];
const ABSENCES: readonly Absence[] = [2_000, 7_000, 20_000, 60_000, 'first death'];
const REAL_LIMIT_MS = values.smoke ? 1_000 : 180_000;

/** All cases, or with `--smoke` only the first. */
const cases = <T>(all: readonly T[]): readonly T[] => (values.smoke ? all.slice(0, 1) : all);
const seeds = cases(Array.from({ length: Number(values.seeds) }, (_, i) => i + 1));
const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);
/** The longest of the times, in seconds. */
const longest = (ms: readonly number[]): number => Math.round(Math.max(...ms) / 100) / 10;

function measureSizes(): Report {
	const report = new Report(
		`All other hosts fail at once. The worst of ${seeds.length} seeds, or one seed above ${MAX_REPEATED_SIZE} members; suspicions and deaths are summed over views and seeds, and packets are those of one survivor.`,
		values.json,
	);
	for (const [survivors, size] of cases(LOSSES)) {
		report.progress(`${survivors} of ${size}`);
		const runs = (size > MAX_REPEATED_SIZE ? [1] : seeds).map((seed) => loseHosts(survivors, size, seed));
		report.add({
			members: size,
			survivors,
			'routes right, s': longest(runs.map(({ routesMs }) => routesMs)),
			'views right, s': longest(runs.map(({ viewsMs }) => viewsMs)),
			'survivors suspected': sum(runs.map(({ suspicions }) => suspicions)),
			'declared dead': sum(runs.map(({ deaths }) => deaths)),
			'peak packets/s': Math.max(...runs.map(({ peakPackets }) => peakPackets)),
		});
	}
	return report;
}

function measureMinority(): Report {
	const report = new Report(
		`A minority of ${PARTITIONED_SIZE} members is cut off, and returns. False deaths and suspicions are those among the majority, summed over its views and ${seeds.length} seeds; times are the worst.`,
		values.json,
	);
	for (const minority of cases(MINORITIES)) {
		for (const absence of cases(ABSENCES)) {
			report.progress(`${minority} of ${PARTITIONED_SIZE}, ${absence}`);
			const runs = seeds.map((seed) => cutOffMinority(minority, PARTITIONED_SIZE, absence, seed));
			const after = `after ${longest(runs.map(({ awayMs }) => awayMs))} s`;
			report.add({
				minority,
				returns: absence === 'first death' ? `as it declares its first death, ${after}` : after,
				'false deaths': sum(runs.map(({ deaths }) => deaths)),
				'false suspicions': sum(runs.map(({ suspicions }) => suspicions)),
				'healed, s': longest(runs.map(({ healMs }) => healMs)),
			});
		}
	}
	return report;
}

function realRow(label: string, { survivors, jobsMs, healMs, falseDeaths }: TrialOutcome): Row {
	return {
		survivors: label,
		'routes right, s': longest(survivors.map(({ routesMs }) => routesMs)),
		'views right, s': longest(survivors.map(({ viewsMs }) => viewsMs)),
		'all jobs run, s': longest([jobsMs]),
		'healed, s': longest([healMs]),
		'false deaths': falseDeaths,
	};
}

async function measureReal(): Promise<Report> {
	const { mixed, turns, json } = values;
	const report = new Report(
		'40 nodes in network namespaces, of which nine share 12 jobs. nftables drops all packets between three of those and the rest, until the survivors have recovered. One run; times are those of the slowest survivor.',
		json,
	);
	const missing = missingRequirement();
	if (missing !== undefined) {
		report.note('the test network', `missing: ${missing}`);
		return report;
	}
	const current = await buildCurrent(FLEET_PROGRAM);
	const programs = [current, mixed === undefined ? current : await buildBaseline(FLEET_PROGRAM, mixed)] as const;
	for (const turnMs of cases(turns.split(',').map(Number))) {
		const label = turnMs === 0 ? 'idle' : `turns of ${turnMs} ms`;
		report.progress(label);
		const outcome = await silenceFleet({ programs, turnMs, limitMs: REAL_LIMIT_MS });
		const rowOf = (version: string, isSecond: boolean): Row => {
			const survivors = outcome.survivors.filter(({ name }) => SECOND_HALF.includes(name) === isSecond);
			return realRow(`${label}, ${version}`, { ...outcome, survivors });
		};
		const rows = mixed === undefined ? [realRow(label, outcome)] : [rowOf('current', false), rowOf(mixed, true)];
		for (const row of rows) report.add(row);
	}
	return report;
}

const PARTS: Readonly<Record<string, () => Report | Promise<Report>>> = {
	sizes: measureSizes,
	minority: measureMinority,
	real: measureReal,
};
for (const name of positionals.length > 0 ? positionals : Object.keys(PARTS)) {
	const measure = PARTS[name];
	if (!measure) throw new RangeError(`${name} is none of ${Object.keys(PARTS).join(', ')}`);
	(await measure()).print();
}
