// Starts a large cluster, on real sockets or in the simulator, and measures the time until all views are complete.
// The real run needs root, iproute2 and nftables, and Go for memberlist.
//   npm run bench -- mass-start real|simulated [--members N,…] [--seeds 2] [--period 200] [--transports udp,tcp]
//     [--limit 120] [--beside COMMIT] [--json]
//   Only with real: [--wave N] [--runs 1] [--memberlist lan,same,tuned]

import { parseArgs } from 'node:util';
import type { Side } from '../test/support/peers/contender.ts';
import { buildMemberlist } from '../test/support/peers/memberlist.ts';
import { serve } from './peers/serve.ts';
import { buildBaseline } from './support/baseline.ts';
import { ask, role, roleEnvironment, sendToParent } from './support/fork.ts';
import { GrowingNodes } from './support/growing-nodes.ts';
import { type RealStart, startReal, summaryOf } from './support/real-start.ts';
import { Report, type Row } from './support/report.ts';
import { type StartPlan, startSimulated } from './support/simulated-start.ts';

/** The flags of the Go program for each setting of memberlist. `same` has the timeouts of longbow-mesh. */
const MEMBERLIST: Readonly<Record<string, readonly string[]>> = {
	lan: ['-lan-timeouts'],
	same: [],
	tuned: ['-lan-timeouts', '-gossip-interval', '5s', '-push-pull-interval', '500ms'],
};

const { values, positionals } = parseArgs({
	allowPositionals: true,
	options: {
		members: { type: 'string', default: '1000' },
		/** The number of members whose addresses all others get. */
		seeds: { type: 'string', default: '2' },
		/** The protocol period in milliseconds. */
		period: { type: 'string', default: '200' },
		transports: { type: 'string', default: 'udp,tcp' },
		/** Seconds after which a run ends. */
		limit: { type: 'string', default: '120' },
		/** Adds rows for the library of this commit. */
		beside: { type: 'string' },
		/** The number of nodes that start together; by default all. */
		wave: { type: 'string' },
		/** A system gets no further run after an incomplete one. */
		runs: { type: 'string', default: '1' },
		/** Adds rows with TCP, without which memberlist cannot join. */
		memberlist: { type: 'string' },
		json: { type: 'boolean', default: false },
	},
});

function hasStreams(transport: string): boolean {
	if (transport !== 'udp' && transport !== 'tcp')
		throw new RangeError(`--transports ${transport}: use udp, tcp or both`);
	return transport === 'tcp';
}

function count(flag: string, text: string): number {
	if (!/^[1-9]\d*$/.test(text)) throw new RangeError(`--${flag} ${text}: use a positive integer`);
	return Number(text);
}

function plans(): StartPlan[] {
	const periodMs = count('period', values.period);
	return values.members.split(',').flatMap((members) =>
		values.transports.split(',').map((transport) => ({
			members: count('members', members),
			seeds: count('seeds', values.seeds),
			options: { streams: hasStreams(transport), protocolPeriodMs: periodMs, ackTimeoutMs: periodMs / 2 },
			limitMs: 1_000 * count('limit', values.limit),
		})),
	);
}

function headOf({ members, options }: StartPlan, system: string): Row {
	return { nodes: members, TCP: options.streams ? 'on' : 'off', system };
}

function memberlistSide(setting: string): Side {
	const args = MEMBERLIST[setting];
	if (!args) throw new RangeError(`--memberlist ${setting}: use ${Object.keys(MEMBERLIST).join(', ')} or several`);
	return { name: `memberlist ${setting}`, program: { ...buildMemberlist(), args } };
}

async function measureReal(report: Report, scripts: ReadonlyMap<string, string>): Promise<void> {
	const env = roleEnvironment({ isReal: true });
	const ours = [...scripts].map(([name, script]) => ({
		name,
		program: { command: process.execPath, args: [script], env },
	}));
	const others = values.memberlist?.split(',').map(memberlistSide) ?? [];
	const runCount = count('runs', values.runs);
	for (const plan of plans()) {
		const wave = values.wave === undefined ? plan.members : count('wave', values.wave);
		for (const side of plan.options.streams ? [...ours, ...others] : ours) {
			const runs: RealStart[] = [];
			while (runs.length < runCount && runs.every(({ seconds }) => Number.isFinite(seconds))) {
				report.progress(`${plan.members} nodes, ${side.name}, run ${runs.length + 1}`);
				runs.push(await startReal(plan, wave, side));
			}
			report.add({ ...headOf(plan, side.name), ...summaryOf(runs) });
		}
	}
}

async function measureSimulated(report: Report, scripts: ReadonlyMap<string, string>): Promise<void> {
	for (const plan of plans()) {
		for (const [system, script] of scripts) {
			report.progress(`${plan.members} nodes, ${system}`);
			report.add({ ...headOf(plan, system), ...(await ask<Row>(plan, script)) });
		}
	}
}

async function main(): Promise<void> {
	const [part = 'real'] = positionals;
	if (part !== 'real' && part !== 'simulated') throw new RangeError(`${part}: unknown part; one of real, simulated`);
	if (part === 'simulated' && (values.wave || values.memberlist || values.runs !== '1'))
		throw new RangeError('--wave, --runs and --memberlist need the part real');
	const start = values.wave ? `Nodes start in waves of ${values.wave}` : 'All nodes start at once';
	const report = new Report(
		`${start}, with ${values.seeds} seeds and a period of ${values.period} ms. A run ends after ${values.limit} s.`,
		values.json,
	);
	const scripts = new Map([['longbow-mesh', process.argv[1]!]]);
	if (values.beside) scripts.set(values.beside, await buildBaseline('bench/mass-start.ts', values.beside));
	await (part === 'real' ? measureReal : measureSimulated)(report, scripts);
	report.print();
}

const given = role<StartPlan | { isReal: true }>();
if (given === undefined) await main();
else if ('isReal' in given) {
	const nodes = new GrowingNodes();
	await serve({ grow: (request) => nodes.grow(request), census: () => nodes.census() });
} else sendToParent(startSimulated(given));
