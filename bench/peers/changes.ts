// Compares how quickly a crash, a stopped process, a leave and a tag change reach all members of an idle cluster.

import { setTimeout } from 'node:timers/promises';
import type { Contender } from '../../test/support/peers/contender.ts';
import { TIMEOUT_MS, type Timing } from '../../test/support/peers/protocol.ts';
import { askInTurns, type Bench, logProgress, startIdle, withAll } from './bench.ts';
import { Comparison } from './comparison.ts';

/** Time for the gossip about the previous change to finish. */
const SETTLE_MS = 3_000;
const PERIOD_MS = 200;
const FAILURES = [
	{ what: 'crash, TCP open', how: 'kill' },
	{ what: 'stopped process', how: 'silence' },
] as const;

export async function crash(bench: Bench): Promise<void> {
	const beside = new Comparison(bench.report, 'crash', bench.sides);
	for (const nodes of bench.nodes ?? [100]) {
		const times = bench.runs ?? (bench.quick ? 3 : 9);
		await inClusters(bench, nodes, async (clusters) => {
			for (const { what, how } of FAILURES) {
				const took = await askInTurns(
					clusters,
					times,
					`${what}, ${nodes} nodes`,
					(cluster) => stopAndRestart(cluster, how),
					SETTLE_MS,
				);
				beside.add(nodes, took, {
					[`${what}: first suspicion, ms`]: ({ suspectMs }) => suspectMs || null,
					[`${what}: first declared dead, ms`]: ({ firstMs }) => firstMs || null,
					[`${what}: dead in every view, ms`]: ({ ms }) => ms,
				});
			}
		});
	}
}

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
			const leaves = await askInTurns(
				clusters,
				times,
				`leave, ${nodes} nodes`,
				(cluster) => stopAndRestart(cluster, 'leave'),
				SETTLE_MS,
			);
			beside.add(nodes, tags, { 'new tag in every view, ms': ({ ms }) => ms });
			beside.add(nodes, leaves, { 'leave in every view, ms': ({ ms }) => ms });
		});
	}
}

async function stopAndRestart(cluster: Contender, how: 'kill' | 'silence' | 'leave'): Promise<Timing> {
	await randomPhase();
	const took = await cluster.ask(how, {});
	const { ms } = await cluster.ask('return', {});
	if (ms === null)
		logProgress(`${cluster.name}: the restarted node is not back in all views after ${TIMEOUT_MS / 1_000} s`);
	return took;
}

/** Waits for a random fraction of the probe period. */
function randomPhase(): Promise<void> {
	return setTimeout(Math.random() * PERIOD_MS);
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
