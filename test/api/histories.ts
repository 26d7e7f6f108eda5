// The faults that long-lived clusters see. Each one strikes a process, lasts for a random time, and ends.

import type { LinkOptions } from '../../src/testing/index.ts';
import { perhapsBusy } from './busy.ts';
import { type Instance, type NodeWorld, SEED_NAMES } from './world.ts';

/** `struck` holds the names that a fault is acting on. */
type Fault = (world: NodeWorld, target: Instance, struck: Set<string>) => Promise<unknown>;

const DURATIONS_MS = [0, 3, 40, 300, 1_500, 4_000, 9_000];

const FAULTS: Readonly<Record<string, Fault>> = {
	crash: (world, { name }) => restart(world, name, () => world.cluster.kill(name)),
	// Peers keep half-open connections to it.
	hostFailure: (world, { name }) => restart(world, name, () => world.cluster.vanish(name)),
	plannedRestart: (world, target) => restart(world, target.name, () => world.leave(target)),
	async crashLoop(world, { name }) {
		for (let i = 0; i < 3; i++) {
			await world.cluster.restart(name);
			await world.cluster.sleep(world.below(600));
		}
	},
	async newNameOnOldAddress(world, { name, mesh }) {
		if (SEED_NAMES.includes(name)) return;
		world.cluster.kill(name);
		await wait(world);
		await world.add({ ip: mesh.address.host });
	},
	scaleUp: (world) => world.add(),
	pause: (world, target) => pause(world, target, world.pick(DURATIONS_MS)),
	async regularPauses(world, target) {
		for (let i = 0; i < 4; i++) {
			await pause(world, target, 300);
			await world.cluster.sleep(700);
		}
	},
	async frequentTags(world, { name, mesh }) {
		for (let load = 0; load < 20; load++) {
			await mesh.setTags({ load: `${load}` });
			await world.cluster.sleep(20);
		}
		await restart(world, name, () => world.cluster.vanish(name));
	},
	async outOfDescriptors(world, { process }) {
		process.isOutOfDescriptors = true;
		await wait(world);
		process.isOutOfDescriptors = false;
	},
	partition: linkFault({ loss: 1, tcp: false }),
	udpBlocked: linkFault({ loss: 1 }),
	tcpBlocked: linkFault({ tcp: false }),
	packetLoss: linkFault({ loss: 0.3 }),
	smallMtu: linkFault({ mtuBytes: 1_252 }),
	regions: linkFault({ delayMs: 75 }),
	rejectingFirewall: linkFault({ loss: 1, tcp: 'refuse' }),
	resettingPartition: linkFault({ loss: 1, tcp: 'reset' }),
	async connectionReset({ cluster, running }, { name }) {
		cluster.link(name, namesOf(running), { tcp: 'reset' })();
	},
	async massCrash(world, target, struck) {
		const others = namesOf(world.running).filter((name) => !struck.has(name) && world.chance(0.4));
		for (const name of others) struck.add(name);
		await Promise.all([target.name, ...others].map((name) => restart(world, name, () => world.cluster.kill(name))));
		for (const name of others) struck.delete(name);
	},
	// Long enough for it to become degraded.
	async lossyMember(world, { name }) {
		const loss = world.pick([0.3, 0.5, 0.8]);
		const end = world.cluster.link(name, namesOf(world.running), { loss, tcpLoss: loss });
		await world.cluster.sleep(12_000);
		end();
	},
};

/** Runs overlapping faults, perhaps on busy processes. */
export async function runHistory(world: NodeWorld): Promise<void> {
	await perhapsBusy(world, () => overlapFaults(world));
}

/** Runs faults, at most one on each name at a time, until all have ended. */
export async function overlapFaults(world: NodeWorld): Promise<void> {
	const struck = new Set<string>();
	const faults = Object.entries(FAULTS);
	for (const [kind, fault] of world.areas.flatMap((area) => Object.entries(area.faults ?? {})))
		faults.push([kind, (_, target) => fault(target)]);
	const strike = async (): Promise<void> => {
		await world.cluster.sleep(world.below(4_000));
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
	const end = cluster.partition(SEED_NAMES, others);
	await cluster.sleep(90_000);
	end();
	// Nodes without extensions need several push/pull intervals.
	if (world.shares.extensions < 1) return;
	await world.eventually('partitions-heal', 15_000, () => {
		const split = running.find(({ mesh }) => mesh.members.length < running.length);
		return split && `${split.id} has ${split.mesh.members.length} of ${running.length} members`;
	});
}

async function restart(world: NodeWorld, name: string, stop: () => unknown): Promise<void> {
	await stop();
	await wait(world);
	await world.cluster.restart(name, { newAddress: world.chance(0.5), clockOffsetMs: world.pick([0, 0, -60_000]) });
}

async function pause({ cluster }: NodeWorld, target: Instance, ms: number): Promise<void> {
	cluster.pause(target.name);
	await cluster.sleep(ms);
	cluster.resume(target.name);
}

/** Between a random group around the target and all other nodes, in one direction or both. */
function linkFault(options: LinkOptions): Fault {
	return async (world, target) => {
		const names = namesOf(world.running);
		const inside = names.filter((name) => name === target.name || world.chance(0.25));
		const outside = names.filter((name) => !inside.includes(name));
		const [from, to] = world.chance(0.5) ? [inside, outside] : [outside, inside];
		const end = world.cluster.link(from, to, { ...options, oneWay: world.chance(0.4) });
		await world.cluster.sleep(world.pick(DURATIONS_MS.slice(3)));
		end();
	};
}

function namesOf(instances: readonly Instance[]): string[] {
	return instances.map(({ name }) => name);
}

function wait(world: NodeWorld): Promise<void> {
	return world.cluster.sleep(world.pick(DURATIONS_MS));
}
