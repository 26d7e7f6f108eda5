// Histories of overlapping faults, and of many rollouts.

import { perhapsBusy } from './busy.ts';
import { FAULTS, type Faults } from './faults.ts';
import { partition } from './uneven.ts';
import { type Instance, type NodeWorld, SEED_NAMES } from './world.ts';

/** Runs overlapping faults, perhaps on busy processes. */
export async function runHistory(world: NodeWorld): Promise<void> {
	await perhapsBusy(world, () => overlapFaults(world));
}

/** Runs faults that begin within `spanMs`, at most one on each name at a time, until all have ended. */
export async function overlapFaults(world: NodeWorld, kinds: Faults = FAULTS, spanMs = 4_000): Promise<void> {
	const struck = new Set<string>();
	const faults = Object.entries(kinds);
	for (const [kind, fault] of world.areas.flatMap((area) => Object.entries(area.faults ?? {})))
		faults.push([kind, (_, target) => fault(target)]);
	const strike = async (): Promise<void> => {
		await world.cluster.sleep(world.below(spanMs));
		const target = world.pick(world.running.filter(({ name }) => !struck.has(name)));
		if (!target) return;
		const [kind, fault] = world.pick(faults);
		world.cluster.log(`fault ${kind} on ${target.id}`);
		struck.add(target.name);
		await fault(world, target, struck);
		struck.delete(target.name);
	};
	await Promise.all(Array.from({ length: 2 + world.below(6) }, strike));
}

/** Replaces hundreds of pods, each with a new name and address, and then partitions the cluster. */
export async function runRollouts(world: NodeWorld): Promise<void> {
	while (world.running.length < 4) await world.add();
	for (let pods = 0; pods < 200; pods++) {
		const { mesh } = await world.add();
		await mesh.ready();
		const old = world.running.find(({ name }) => !SEED_NAMES.includes(name))!;
		await (world.chance(0.7) ? world.leave(old) : crash(world, old));
	}
	await longPartition(world);
}

/** Leaves the address of a dead member behind. */
async function crash({ cluster }: NodeWorld, { name }: Instance): Promise<void> {
	const { ring } = cluster.node(SEED_NAMES[0]!);
	cluster.kill(name);
	await cluster.until(() => !ring.has(name));
}

/** Outlasts the gossip to dead members, so that only reconnection can heal it. */
async function longPartition(world: NodeWorld): Promise<void> {
	const { running, cluster } = world;
	const others = running.map(({ name }) => name).filter((name) => !SEED_NAMES.includes(name));
	const end = await partition(world, SEED_NAMES, others);
	await cluster.sleep(90_000);
	await end();
	// Nodes without extensions need several push/pull intervals.
	if (world.shares.extensions < 1) return;
	await world.eventually('partitions-heal', 15_000, () => {
		const split = running.find(({ mesh }) => mesh.members.length < running.length);
		return split && `${split.id} has ${split.mesh.members.length} of ${running.length} members`;
	});
}
