// Compares how quickly all members of an idle cluster notice a crash, a lost host and a stopped process.

import { setTimeout } from 'node:timers/promises';
import { missingRequirement } from '../../test/netns/support/requirements.ts';
import { Contender, type Side } from '../../test/support/peers/contender.ts';
import type { Timing } from '../../test/support/peers/protocol.ts';
import { HostNetwork, hostAddress } from '../support/host-network.ts';
import { type Bench, logProgress, randomPhase, restart, startIdle } from './bench.ts';
import { Comparison } from './comparison.ts';

const FAILURES = [
	{ what: 'crash, TCP open', how: 'kill', losesHost: false },
	{ what: 'lost host', how: 'stop', losesHost: true },
	{ what: 'stopped process', how: 'stop', losesHost: false },
] as const;
/** Time for the gossip about the restart to end, and for local health to recover. */
const SETTLE_MS = 2_000;
/** Each kind of failure has its own clusters. They run at once if that takes at most this many nodes a side. */
const NODES_AT_ONCE = 100;

type Failure = (typeof FAILURES)[number];
type Series = readonly Timing[];

export async function crash({ report, sides, quick, nodes, runs = quick ? 3 : 40 }: Bench): Promise<void> {
	const missing = missingRequirement();
	if (missing !== undefined) return report.note('the test network', `missing: ${missing}`);
	const beside = new Comparison(report, 'crash', sides);
	report.note('failures of each kind, for each system', runs);
	for (const size of nodes ?? [30]) {
		// All sides run at the same time, so that they see the same machine load.
		const measureSides = (failure: Failure): Promise<Series[]> =>
			Promise.all(sides.map((side) => measure(side, failure, size, runs)));
		const results: Series[][] = [];
		if (size * FAILURES.length <= NODES_AT_ONCE) results.push(...(await Promise.all(FAILURES.map(measureSides))));
		else for (const failure of FAILURES) results.push(await measureSides(failure));
		for (const [i, { what }] of FAILURES.entries()) addRows(beside, what, size, results[i]!);
	}
}

function addRows(beside: Comparison, what: string, size: number, timings: readonly Series[]): void {
	for (const each of ['median', 'p95', 'max'] as const)
		beside.add(size, timings, { [`${what}: first suspicion, ${each} ms`]: ({ suspectMs }) => suspectMs || null }, each);
	for (const each of ['median', 'p95', 'max'] as const) {
		const label = `${what}: suspect or dead in every view, ${each} ms`;
		beside.add(size, timings, { [label]: ({ allSuspectMs }) => allSuspectMs || null }, each);
	}
	beside.add(size, timings, {
		[`${what}: first declared dead, ms`]: ({ firstMs }) => firstMs || null,
		[`${what}: dead in every view, ms`]: ({ ms }) => ms,
	});
}

async function measure(side: Side, { what, how, losesHost }: Failure, size: number, runs: number): Promise<Series> {
	const network = new HostNetwork();
	const hosts = Array.from({ length: size }, (_, i) => hostAddress(i));
	await using cluster = new Contender({ ...side, program: network.inside(side.program) });
	await startIdle([cluster], size, true, { hosts, tracksSuspects: true });
	const timings: Timing[] = [];
	for (let run = 1; run <= runs; run++) {
		logProgress(`${what}, ${size} nodes: ${run} of ${runs}, ${side.name}`);
		await setTimeout(SETTLE_MS);
		// Restarted nodes need the first one as their seed.
		const host = hosts[1 + Math.floor(Math.random() * (size - 1))]!;
		if (losesHost) await network.dropTcp([host]);
		await randomPhase();
		timings.push(await cluster.ask(how, { host }));
		if (losesHost) await network.restore();
		await restart(cluster);
	}
	return timings;
}
