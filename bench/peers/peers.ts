// Compares longbow-mesh with Go memberlist and Alertmanager on the same workloads.
//   npm run bench:peers -- [SCENARIO…] [--quick] [--nodes N,…] [--runs N] [--against COMMIT] [--json]

import { parseArgs } from 'node:util';
import type { Side } from '../../test/support/peers/contender.ts';
import { buildMemberlist, findMemberlist, withFastGossip } from '../../test/support/peers/memberlist.ts';
import { buildBaseline } from '../support/baseline.ts';
import { role } from '../support/fork.ts';
import { Report } from '../support/report.ts';
import { findAlertmanager } from './alertmanager.ts';
import { type Bench, logProgress } from './bench.ts';
import { BASELINE, TUNED } from './comparison.ts';
import { crash } from './crash.ts';
import { join } from './join.ts';
import { loss } from './loss.ts';
import { micro } from './micro.ts';
import { news } from './news.ts';
import { ourProgram, serveNodes } from './ours.ts';
import { pauses } from './pauses.ts';
import { processes } from './processes.ts';
import { steady } from './steady.ts';

const SCENARIOS = {
	micro,
	steady,
	join,
	crash,
	pauses,
	news,
	loss,
	processes: (bench: Bench) => processes(bench, findAlertmanager()),
} as const satisfies Record<string, (bench: Bench) => Promise<void>>;

type Scenario = keyof typeof SCENARIOS;

async function runBench(): Promise<void> {
	const { values, positionals } = parseArgs({
		allowPositionals: true,
		options: {
			quick: { type: 'boolean', default: false },
			nodes: { type: 'string' },
			runs: { type: 'string' },
			against: { type: 'string' },
			json: { type: 'boolean', default: false },
		},
	});
	const unknown = positionals.filter((name) => !(name in SCENARIOS));
	if (unknown.length > 0) {
		console.error(`error: no scenario ${unknown.join(', ')}\n  available: ${Object.keys(SCENARIOS).join(', ')}`);
		process.exit(2);
	}
	const report = new Report(
		'The same workload: nodes of one process on loopback, each with its own sockets, 200 / 100 ms, 32 bytes of metadata, `suspicionTimeout: auto`, memberlist without compression, and also tuned to gossip every 25 ms. Medians unless stated; the ratio is to the better figure of the peer.',
		values.json,
	);
	const found = { memberlist: findMemberlist(), Alertmanager: findAlertmanager() };
	for (const [peer, each] of Object.entries(found)) {
		report.note(peer, 'version' in each ? each.version : `missing: ${each.missing}`);
	}
	const sides: Side[] = [{ name: 'longbow-mesh', program: ourProgram() }];
	if ('version' in found.memberlist) {
		const program = buildMemberlist();
		sides.push({ name: 'memberlist', program }, { name: TUNED, program: withFastGossip(program) });
	}
	if (values.against)
		sides.push({ name: BASELINE, program: ourProgram(await buildBaseline('bench/peers/peers.ts', values.against)) });
	const bench: Bench = {
		report,
		sides,
		quick: values.quick,
		nodes: values.nodes?.split(',').map(Number),
		runs: values.runs === undefined ? undefined : Number(values.runs),
	};
	for (const name of positionals.length > 0 ? (positionals as Scenario[]) : (Object.keys(SCENARIOS) as Scenario[])) {
		logProgress(`scenario ${name}`);
		// Continue after a failed scenario, to keep the other results.
		await SCENARIOS[name](bench).catch((error: unknown) => {
			console.error(error);
			process.exitCode = 1;
		});
	}
	report.print();
	process.exit();
}

await (role() === undefined ? runBench() : serveNodes());
