// One job for each of 2,000 targets, as docs/services/jobs.md advises, in simulated time.

import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';

type Run = (target: string, signal: AbortSignal) => Promise<void>;

const TARGETS = Array.from({ length: 2_000 }, (_, i) => `device:${i}`);

function ownEach(mesh: Mesh, targets: readonly string[], run: Run): void {
	for (const target of targets) mesh.own(target, (signal) => run(target, signal));
}

/** Four members that have divided the targets. */
async function startService(cluster: TestCluster) {
	const runs = new Map(TARGETS.map((target) => [target, 0]));
	const overlaps: string[] = [];
	async function run(target: string, signal: AbortSignal): Promise<void> {
		if (runs.get(target) !== 0) overlaps.push(target);
		runs.set(target, runs.get(target)! + 1);
		await once(signal, 'abort');
		runs.set(target, runs.get(target)! - 1);
	}
	function start(name: string): Promise<Mesh> {
		return cluster.start({ name }, (mesh) => mesh.ready().then(() => ownEach(mesh, TARGETS, run)));
	}
	for (const name of ['a', 'b', 'c', 'd']) await start(name);
	await cluster.sleep(10_000);
	return { start, overlaps, runsPerTarget: () => [...new Set(runs.values())] };
}

describe('a job for each target', () => {
	it('runs each target on both sides of a partition, and once after it has healed', () =>
		runCluster({}, async (cluster) => {
			const { runsPerTarget } = await startService(cluster);
			cluster.partition(['a', 'b'], ['c', 'd']);
			await cluster.sleep(40_000);
			expect(runsPerTarget()).toEqual([2]);
			cluster.heal();
			await cluster.sleep(20_000);
			expect(runsPerTarget()).toEqual([1]);
		}));

	it('runs each target once after the ring has changed during a suspicion', () =>
		runCluster({}, async (cluster) => {
			const { runsPerTarget } = await startService(cluster);
			cluster.pause('d');
			await cluster.until(() => cluster.node('a').member('d')?.state === 'suspect');
			await cluster.node('a').setWeight(2);
			await cluster.sleep(1_000);
			cluster.resume('d');
			await cluster.sleep(10_000);
			expect(runsPerTarget()).toEqual([1]);
		}));
});

it('a job for each target never runs a target twice while a member is replaced', () =>
	runCluster({}, async (cluster) => {
		const { start, overlaps, runsPerTarget } = await startService(cluster);
		await start('e');
		await cluster.sleep(3_000);
		await cluster.node('a').leave();
		await cluster.sleep(2_000);
		expect(runsPerTarget()).toEqual([1]);
		expect(overlaps).toEqual([]);
	}));
