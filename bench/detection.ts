// Measures the time until a crash, a lost host or a stopped process is suspected, avoided by `route`, and dead.
//   npm run bench -- detection [--runs 40] [--members 5] [--failing 1] [--only <regular expression>] [--against COMMIT] [--json]
// The lost host needs root, iproute2 and nftables.

import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { missingRequirement } from '../test/netns/support/requirements.ts';
import { buildBaseline } from './support/baseline.ts';
import { type Detection, FailingCluster, type Failure, type NodeRole, runNode } from './support/failing-cluster.ts';
import { role } from './support/fork.ts';
import { Report, round, spread } from './support/report.ts';

const FAILURES: Readonly<Record<string, Failure>> = {
	'crash, TCP open': { signal: 'SIGKILL', streams: true },
	'crash, UDP only': { signal: 'SIGKILL', streams: false },
	'lost host': { signal: 'SIGSTOP', streams: true, losesHost: true },
	'stopped process': { signal: 'SIGSTOP', streams: true },
};

const FIGURES = [
	{ key: 'first', what: 'first suspected' },
	{ key: 'suspect', what: 'suspect or dead in every view' },
	{ key: 'avoided', what: 'avoided by every `route`' },
	{ key: 'dead', what: 'dead in every view' },
] as const;

/** The processes mostly wait, so several clusters run at once. */
const PROCESSES_AT_ONCE = 40;
/** The time for the gossip about the joins to end, and for the watches to open. */
const SETTLE_MS = 2_000;
const PERIOD_MS = 200;

type Sizes = Readonly<Record<'runs' | 'members' | 'failing', number>>;

/**
 * Returns the detections of each script. In a round, each cluster fails at a random instant of its own probe period.
 * Processes start only between rounds, because that load would delay the others.
 */
async function measureAtOnce(failure: Failure, scripts: readonly string[], sizes: Sizes): Promise<Detection[][]> {
	const { runs, members, failing } = sizes;
	const perScript = Math.min(runs, Math.max(1, Math.floor(PROCESSES_AT_ONCE / members / scripts.length)));
	const clusters = Array.from({ length: perScript }).flatMap(() =>
		scripts.map((script) => new FailingCluster(failure, script)),
	);
	const detections = scripts.map((): Detection[] => []);
	try {
		for (const cluster of clusters) await cluster.start(members);
		for (let done = 0; done < runs; done += perScript) {
			const needed = clusters.slice(0, (runs - done) * scripts.length);
			if (done > 0) await Promise.all(needed.map((cluster) => cluster.restartFailed()));
			await setTimeout(SETTLE_MS);
			const delayMs = (i: number): number => (i + Math.random()) * PERIOD_MS;
			const results = await Promise.all(needed.map((cluster, i) => cluster.fail(failing, delayMs(i))));
			for (const [i, result] of results.entries()) detections[i % scripts.length]!.push(result);
		}
		return detections;
	} finally {
		await Promise.all(clusters.map((cluster) => cluster.close()));
	}
}

/** For clusters that are too large to run side by side. */
async function measureInTurns(failure: Failure, scripts: readonly string[], sizes: Sizes): Promise<Detection[][]> {
	const detections = scripts.map((): Detection[] => []);
	for (let run = 0; run < sizes.runs; run++)
		for (const [i, script] of scripts.entries())
			detections[i]!.push(...(await measureAtOnce(failure, [script], { ...sizes, runs: 1 })).flat());
	return detections;
}

function addRows(report: Report, failure: string, [current = [], baseline]: readonly Detection[][]): void {
	for (const { key, what } of FIGURES) {
		const ours = spread(current.map((run) => run[key]));
		const columns = (['min', 'median', 'p95', 'max'] as const).map((each) => [`${each} ms`, round(ours[each])]);
		report.add({ failure, what, ...Object.fromEntries(columns) });
		if (baseline === undefined) continue;
		const earlier = spread(baseline.map((run) => run[key]));
		for (const each of ['median', 'p95'] as const)
			report.against(`${failure}: ${what}, ${each}`, ours[each], earlier[each]);
	}
}

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			runs: { type: 'string', default: '40' },
			members: { type: 'string', default: '5' },
			/** The number of members that fail at once. */
			failing: { type: 'string', default: '1' },
			only: { type: 'string', default: '' },
			against: { type: 'string' },
			json: { type: 'boolean', default: false },
		},
	});
	const [runs, members, failing] = [Number(values.runs), Number(values.members), Number(values.failing)];
	if (!(runs >= 1)) throw new RangeError(`--runs: ${values.runs} is not a number from 1`);
	if (!(failing >= 1 && failing < members))
		throw new RangeError(`--failing: ${values.failing} is not a number from 1 and below --members`);
	const report = new Report(
		`The failure of ${failing} of ${members} processes on loopback, ${runs} times for each kind. UDP only is \`streams: false\`.`,
		values.json,
	);
	const scripts = [process.argv[1]!];
	if (values.against) scripts.push(await buildBaseline('bench/detection.ts', values.against));
	const measure = members * scripts.length > PROCESSES_AT_ONCE ? measureInTurns : measureAtOnce;
	for (const [name, failure] of Object.entries(FAILURES)) {
		if (!new RegExp(values.only).test(name)) continue;
		report.progress(name);
		const missing = failure.losesHost && missingRequirement();
		if (missing) report.note(name, `missing: ${missing}`);
		else addRows(report, name, await measure(failure, scripts, { runs, members, failing }));
	}
	report.print();
}

const given = role<NodeRole>();
await (given === undefined ? runBench() : runNode(given));
