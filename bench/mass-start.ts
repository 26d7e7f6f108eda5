// Starts a large cluster at once, on real sockets or in the simulator, and measures the time until all views are complete.
// The real run needs root, iproute2 and nftables.
//   npm run bench -- mass-start real|simulated [--members N,…] [--seeds 2] [--period 200] [--transports udp,tcp]
//     [--limit 120] [--beside COMMIT] [--json]

import { parseArgs } from 'node:util';
import { buildBaseline } from './support/baseline.ts';
import { ask, role, sendToParent } from './support/fork.ts';
import { runShare, type Share, startReal } from './support/real-start.ts';
import { Report, type Row } from './support/report.ts';
import { type StartPlan, startSimulated } from './support/simulated-start.ts';

function hasStreams(transport: string): boolean {
	if (transport !== 'udp' && transport !== 'tcp')
		throw new RangeError(`--transports ${transport}: use udp, tcp or both`);
	return transport === 'tcp';
}

async function main(): Promise<void> {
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
			json: { type: 'boolean', default: false },
		},
	});
	const [part = 'real'] = positionals;
	if (part !== 'real' && part !== 'simulated') throw new RangeError(`${part}: unknown part; one of real, simulated`);
	const [seeds, periodMs] = [Number(values.seeds), Number(values.period)];
	const report = new Report(
		`All nodes start at once${part === 'real' ? ' in two processes' : ''}, with ${seeds} seeds and a period of ${periodMs} ms. One run each, for at most ${values.limit} s. Deaths are summed over views.`,
		values.json,
	);
	const scripts = new Map([['current', process.argv[1]!]]);
	if (values.beside) scripts.set(values.beside, await buildBaseline('bench/mass-start.ts', values.beside));
	const plans = values.members.split(',').flatMap((members): StartPlan[] =>
		values.transports.split(',').map((transport) => ({
			members: Number(members),
			seeds,
			options: { streams: hasStreams(transport), protocolPeriodMs: periodMs, ackTimeoutMs: periodMs / 2 },
			limitMs: 1_000 * Number(values.limit),
		})),
	);
	for (const plan of plans) {
		for (const [version, script] of scripts) {
			report.progress(`${plan.members} nodes, ${version}`);
			const figures = await (part === 'real' ? startReal(plan, script) : ask<Row>(plan, script));
			report.add({ nodes: plan.members, TCP: plan.options.streams ? 'on' : 'off', version, ...figures });
		}
	}
	report.print();
}

const given = role<StartPlan | Share>();
if (given === undefined) await main();
else if ('first' in given) await runShare(given);
else sendToParent(startSimulated(given));
