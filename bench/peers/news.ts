// Compares how quickly a leave and a tag change reach all members of an idle cluster.

import type { Contender } from '../../test/support/peers/contender.ts';
import type { Timing } from '../../test/support/peers/protocol.ts';
import { askInTurns, type Bench, logProgress, randomPhase, restart, startIdle, withAll } from './bench.ts';
import { Comparison } from './comparison.ts';

/** Time for the gossip about the previous change to finish. */
const SETTLE_MS = 3_000;

export async function news(bench: Bench): Promise<void> {
	const beside = new Comparison(bench.report, 'news', bench.sides);
	for (const nodes of bench.nodes ?? [100]) {
		const times = bench.runs ?? (bench.quick ? 3 : 7);
		await inClusters(bench, nodes, async (clusters) => {
			const tags = await askInTurns(
				clusters,
				times,
				`tag, ${nodes} nodes`,
				async (cluster) => {
					await randomPhase();
					return cluster.ask('tag', {});
				},
				SETTLE_MS,
			);
			const leaves = await askInTurns(clusters, times, `leave, ${nodes} nodes`, leaveAndRestart, SETTLE_MS);
			beside.add(nodes, tags, { 'new tag in every view, ms': ({ ms }) => ms });
			beside.add(nodes, leaves, { 'leave in every view, ms': ({ ms }) => ms });
		});
	}
}

async function leaveAndRestart(cluster: Contender): Promise<Timing> {
	await randomPhase();
	const took = await cluster.ask('leave', {});
	await restart(cluster);
	return took;
}

/** Calls `use` with one idle cluster per side. */
function inClusters(
	{ sides }: Bench,
	nodes: number,
	use: (clusters: readonly Contender[]) => Promise<void>,
): Promise<void> {
	return withAll(sides, async (clusters) => {
		logProgress(`${nodes} nodes of each side start`);
		await startIdle(clusters, nodes, true);
		await use(clusters);
	});
}
