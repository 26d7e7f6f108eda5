// Simulates a short fault in a cluster with slow or busy members: the false deaths, and the time until it is calm.
//   npm run bench -- overload slow|busy [--members N,…] [--seed 1] [--beside COMMIT] [--json]

import { parseArgs } from 'node:util';
import { type BusyOutcome, type BusyPlan, runBusyNodes } from '../test/support/overload/busy-nodes.ts';
import { LIMIT_SECONDS, type Outcome } from '../test/support/overload/recovery.ts';
import { FAULTS, runSlowMembers, type SlowPlan } from '../test/support/overload/slow-members.ts';
import { buildBaseline } from './support/baseline.ts';
import { ask, role, sendToParent } from './support/fork.ts';
import { Report, type Row } from './support/report.ts';

interface SlowRow extends Omit<SlowPlan, 'fault'> {
	/** By default all. */
	readonly faults?: readonly SlowPlan['fault'][];
}

const SLOW_ROWS: readonly SlowRow[] = [
	// The capacity that the manual advises.
	...[1, 4, 10].flatMap((slow) => [false, true].map((streams) => ({ size: 20, slow, capacity: 150, streams }))),
	...[5, 20, 50].flatMap((slow) => [false, true].map((streams) => ({ size: 100, slow, capacity: 200, streams }))),
	{ size: 700, slow: 35, capacity: 1_400, streams: true, faults: ['latency', 'restart'] },
	{ size: 700, slow: 350, capacity: 1_400, streams: false, faults: ['pause', 'partition'] },
	// Too little capacity, and the remedies.
	{ size: 100, slow: 50, capacity: 150, streams: true },
	{ size: 60, slow: 18, capacity: 130, streams: true },
	{ size: 40, slow: 20, capacity: 100, streams: true },
	{ size: 40, slow: 20, capacity: 100, streams: true, laterCapacity: 150 },
	{ size: 40, slow: 20, capacity: 100, streams: true, periodMs: 500 },
];

const BUSY_ROWS: readonly BusyPlan[] = [
	{ size: 20, busy: 1, turnMs: 100, requests: 100, streams: false, fault: 'short pause' },
	{ size: 100, busy: 1, turnMs: 100, requests: 100, streams: false, fault: 'short pause' },
	{ size: 100, busy: 1, turnMs: 100, requests: 100, streams: true, fault: 'short pause' },
	{ size: 100, busy: 20, turnMs: 100, requests: 10, streams: false, fault: 'latency' },
	{ size: 140, busy: 28, turnMs: 300, requests: 1, streams: true, fault: 'latency' },
];

const { values, positionals } = parseArgs({
	allowPositionals: true,
	options: {
		/** Selects the rows of these sizes. */
		members: { type: 'string' },
		seed: { type: 'string', default: '1' },
		/** Adds rows for the library of this commit. */
		beside: { type: 'string' },
		json: { type: 'boolean', default: false },
	},
});
const seed = Number(values.seed);

function cellOf({ falselyDead, calmSeconds }: Outcome): string {
	return `${falselyDead}; ${calmSeconds === undefined ? 'not calm' : `${calmSeconds} s`}`;
}

async function measureSlow({ faults, ...plan }: SlowRow, script: string): Promise<Row> {
	const { size, slow, capacity, streams, laterCapacity, periodMs } = plan;
	const measure = async (fault: string): Promise<[string, string]> => [
		fault,
		cellOf(await ask<Outcome>({ ...plan, fault, seed }, script)),
	];
	return {
		members: size,
		slow,
		capacity,
		TCP: streams ? 'on' : 'off',
		...Object.fromEntries(await Promise.all((faults ?? Object.keys(FAULTS)).map(measure))),
		...(laterCapacity && { remedy: `capacity of ${laterCapacity}, 10 s later` }),
		...(periodMs && { remedy: `period of ${periodMs} ms` }),
	};
}

async function measureBusy(plan: BusyPlan, script: string): Promise<Row> {
	const outcome = await ask<BusyOutcome>({ ...plan, seed }, script);
	return {
		members: plan.size,
		busy: plan.busy,
		'turn, ms': plan.turnMs,
		'requests/s': plan.requests,
		TCP: plan.streams ? 'on' : 'off',
		fault: plan.fault,
		result: cellOf(outcome),
		'failed requests': outcome.failedRequests,
	};
}

async function main(): Promise<void> {
	const [part = 'slow'] = positionals;
	if (part !== 'slow' && part !== 'busy') throw new RangeError(`${part}: unknown part; one of slow, busy`);
	if (!Number.isInteger(seed)) throw new RangeError(`--seed ${values.seed}: use an integer`);
	const rows = part === 'slow' ? SLOW_ROWS : BUSY_ROWS;
	const sizes = [...new Set(rows.map(({ size }) => size))];
	const chosen = values.members?.split(',').map(Number) ?? sizes;
	if (!chosen.every((size) => sizes.includes(size)))
		throw new RangeError(`--members ${values.members}: use some of ${sizes.join(',')}`);
	const report = new Report(
		`Each result has the healthy members that any view has declared dead, and the time until the cluster is calm, up to ${LIMIT_SECONDS} s. One run each.`,
		values.json,
	);
	const scripts = new Map([['current', process.argv[1]!]]);
	if (values.beside) scripts.set(values.beside, await buildBaseline('bench/overload.ts', values.beside));
	for (const row of rows.filter(({ size }) => chosen.includes(size))) {
		for (const [version, script] of scripts) {
			report.progress(`${row.size} members, ${version}`);
			const cells = await ('busy' in row ? measureBusy(row, script) : measureSlow(row, script));
			report.add({ ...(values.beside && { version }), ...cells });
		}
	}
	report.print();
}

const run = role<(SlowPlan | BusyPlan) & { readonly seed: number }>();
if (run) sendToParent(await ('busy' in run ? runBusyNodes(run, run.seed) : runSlowMembers(run, run.seed)));
else await main();
