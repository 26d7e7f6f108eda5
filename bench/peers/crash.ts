// Compares how quickly all members of an idle cluster notice a crash, a lost host and a stopped process.

import { setTimeout } from 'node:timers/promises';
import { missingRequirement } from '../../test/netns/support/requirements.ts';
import type { Contender, Side } from '../../test/support/peers/contender.ts';
import type { Timing } from '../../test/support/peers/protocol.ts';
import { HostNetwork, hostAddress } from '../support/host-network.ts';
import { type Bench, logProgress, randomPhase, restart, startIdle, withAll } from './bench.ts';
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

/** What happens to one cluster. */
interface Trial {
	readonly failure: Failure;
	readonly network: HostNetwork;
	readonly hosts: readonly string[];
	readonly runs: number;
}

export async function crash({ report, sides, quick, nodes, runs = quick ? 3 : 40 }: Bench): Promise<void> {
	const missing = missingRequirement();
	if (missing !== undefined) return report.note('the test network', `missing: ${missing}`);
	const beside = new Comparison(report, 'crash', sides);
	report.note('failures of each kind, for each system', runs);
	for (const size of nodes ?? [30]) {
		const batches = size * FAILURES.length <= NODES_AT_ONCE ? [FAILURES] : FAILURES.map((failure) => [failure]);
		for (const failures of batches) {
			const results = await measureAtOnce(failures, sides, size, runs);
			for (const [i, { what }] of failures.entries())
				addRows(beside, what, size, results.slice(i * sides.length, (i + 1) * sides.length));
		}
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

/** All sides run at the same time, so that they see the same load. Returns a series for each failure and side. */
function measureAtOnce(
	failures: readonly Failure[],
	sides: readonly Side[],
	size: number,
	runs: number,
): Promise<Series[]> {
	const hosts = Array.from({ length: size }, (_, i) => hostAddress(i));
	const trials = failures.flatMap((failure) =>
		sides.map((side) => ({ side, failure, hosts, runs, network: new HostNetwork() })),
	);
	const isolated = trials.map(({ side, network }) => ({ ...side, program: network.inside(side.program) }));
	return withAll(isolated, async (clusters) => {
		// A cluster that is still starting would take the cores from the first failures of the others.
		await Promise.all(clusters.map((cluster) => startIdle([cluster], size, true, { hosts, tracksSuspects: true })));
		return Promise.all(clusters.map((cluster, i) => measure(cluster, trials[i]!)));
	});
}

async function measure(cluster: Contender, { failure, network, hosts, runs }: Trial): Promise<Series> {
	const { what, how, losesHost } = failure;
	const timings: Timing[] = [];
	for (let run = 1; run <= runs; run++) {
		logProgress(`${what}, ${hosts.length} nodes: ${run} of ${runs}, ${cluster.name}`);
		await setTimeout(SETTLE_MS);
		// Restarted nodes need the first one as their seed.
		const host = hosts[1 + Math.floor(Math.random() * (hosts.length - 1))]!;
		if (losesHost) await network.dropTcp([host]);
		await randomPhase();
		timings.push(await cluster.ask(how, { host }));
		if (losesHost) await network.restore();
		await restart(cluster);
	}
	return timings;
}
