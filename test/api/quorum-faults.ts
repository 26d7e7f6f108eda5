// The faults under which a quorum is promised to hold: the usual ones, and some that are aimed at leases and votes.
// Two usual ones are left out, because they break the conditions for a quorum: `scaleUp` can exceed 2q − 1 processes, and
// `suspension` stops the monotonic clock.

import { ENDS, type Faults, HOST_FAULTS, linkFault, NETWORK_FAULTS, namesOf, pauseFault, restart } from './faults.ts';
import { partition, stagger } from './uneven.ts';
import type { Instance, NodeWorld } from './world.ts';

/** Around the lifetimes of a lease, of a vote and of a claim. */
const DURATIONS_MS = [2_100, 2_900, 4_900, 6_500, 11_000];
const ISOLATIONS_MS = [4_900, 7_000, 14_000];

/** No process ends or leaves the group, so every member remembers its votes and claims. */
export const FAULTS_WITHOUT_ENDS: Faults = {
	...HOST_FAULTS,
	...NETWORK_FAULTS,
	longPause: pauseFault(DURATIONS_MS),
	longPartition: linkFault({ loss: 1, tcp: false }, DURATIONS_MS),
	longRejection: linkFault({ loss: 1, tcp: 'reset' }, DURATIONS_MS),
	heavyLoss: linkFault({ loss: 0.5, tcp: false }, DURATIONS_MS),
	longDelay: linkFault({ delayMs: 1_200 }, DURATIONS_MS),
	isolation: (world, target) => isolate(world, target),
};

export const PLANNED_CHANGES: Faults = {
	deploy: (world, target) => restart(world, target.name, () => target.mesh.drain().then(() => world.leave(target))),
	async weight(world, { mesh }) {
		await mesh.setWeight(world.pick([0, 3]));
		await world.cluster.sleep(world.pick(DURATIONS_MS));
		await mesh.setWeight(1);
	},
	async leaveGroup(world, { mesh }) {
		const { tags } = mesh.self;
		await mesh.setTags({});
		await world.cluster.sleep(world.pick([0, ...DURATIONS_MS]));
		await mesh.setTags(tags);
	},
};

export const QUORUM_FAULTS: Faults = {
	...FAULTS_WITHOUT_ENDS,
	...ENDS,
	...PLANNED_CHANGES,
	/** The new processes know neither the target nor their predecessors' votes. */
	async restartOthersInPartition(world, target, struck) {
		const others = namesOf(world.running).filter((name) => !struck.has(name));
		for (const name of others) struck.add(name);
		const isolation = isolate(world, target);
		await stagger(world, others, (name) => world.cluster.kill(name));
		for (const name of others) await world.cluster.restart(name);
		for (const name of others) struck.delete(name);
		await isolation;
	},
	/** The target restarts on the side of a cut-off member, and has forgotten the votes and claims of its former side. */
	async restartOnOtherSide(world, { name }, struck) {
		const { cluster } = world;
		const cutOff = world.pick(world.running.filter((each) => !struck.has(each.name)));
		if (!cutOff) return;
		const others = namesOf(world.running).filter((each) => each !== name && each !== cutOff.name);
		const cutOffMs = world.pick(ISOLATIONS_MS);
		const ends = [await partition(world, [cutOff.name], others)];
		const reunite = cluster.partition(cutOff.name, name);
		await cluster.sleep(cutOffMs);
		cluster.kill(name);
		reunite();
		ends.push(await partition(world, [name], others));
		await cluster.restart(name);
		await cluster.sleep(world.pick(ISOLATIONS_MS));
		await Promise.all(ends.map((end) => end()));
	},
	/** The target makes room for a second process with the name of another member. */
	async nameConflict(world, target, struck) {
		const holder = world.pick(world.running.filter(({ name }) => !struck.has(name)));
		if (!holder) return;
		struck.add(holder.name);
		await restart(world, target.name, async () => {
			world.cluster.kill(target.name);
			const rival = await world.addRival(holder, world.optionsOf(holder));
			await world.cluster.sleep(world.pick(DURATIONS_MS));
			world.cluster.kill(rival.process.name);
		});
		struck.delete(holder.name);
	},
};

export async function isolate(world: NodeWorld, { name }: Instance): Promise<void> {
	const others = namesOf(world.running).filter((each) => each !== name);
	const durationMs = world.pick(ISOLATIONS_MS);
	const end = await partition(world, [name], others);
	await world.cluster.sleep(durationMs);
	await end();
}
