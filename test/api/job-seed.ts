// Runs one seed of the job search: jobs with a quorum under faults, and then, for some seeds, all jobs under planned changes.

import type { LinkOptions, NodeOptions } from '../../src/testing/index.ts';
import { ExclusiveJobs, WORKER } from './areas/exclusive-jobs.ts';
import { runWorld } from './run-world.ts';
import type { Instance, NodeWorld } from './world.ts';

type Change = (world: NodeWorld, target: Instance, jobs: ExclusiveJobs) => unknown;

const GAPS_MS = [0, 40, 300, 1_500, 3_100];
/** Around the lifetimes of a lease and of a vote. */
const DURATIONS_MS = [300, 2_100, 2_900, 4_900, 6_500];
/** An unconfirmed suspicion lasts 30 s, and so does the interval of push/pull. */
export const RECOVERY_MS = 150_000;

/** They overlap, and never add a process to the group without removing one. */
const FAULTS: Readonly<Record<string, Change>> = {
	crash: (world, target) => replace(world, target, 'kill'),
	hostFailure: (world, target) => replace(world, target, 'vanish'),
	pause: (world, target, jobs) => jobs.pause(target, world.pick(DURATIONS_MS)),
	partition: linkFault({ loss: 1, tcp: false }),
	refusingFirewall: linkFault({ loss: 1, tcp: 'refuse' }),
	packetLoss: linkFault({ loss: 0.5, tcp: false }),
	delay: linkFault({ delayMs: 1_200 }),
	register: (_, target, jobs) => jobs.register(target),
	/** The new processes know neither the target nor their predecessors' votes. */
	async restartOthers(world, target) {
		const others = world.running.filter((each) => each !== target).map(({ name }) => name);
		const end = world.cluster.partition(target.name, others);
		for (const name of others) world.cluster.kill(name);
		for (const name of others) await world.cluster.restart(name);
		await world.cluster.sleep(world.pick(DURATIONS_MS));
		end();
	},
};

/** One at a time, but without waiting for the jobs. */
const PLANNED: Readonly<Record<string, Change>> = {
	join: (world) => Promise.all(Array.from({ length: 1 + world.below(2) }, () => addWorker(world))),
	async restart(world, target) {
		await world.leave(target);
		await world.cluster.restart(target.name, { newAddress: world.chance(0.5) });
	},
	leave: (world, target) => world.running.length > 2 && world.leave(target),
	weight: (world, { mesh }) => mesh.setTags({ ...WORKER, w: world.pick(['0', '1', '3']) }),
	leaveGroup: (_, { mesh }) => mesh.setTags({}),
	register: (_, target, jobs) => jobs.register(target),
};

/** Rejects with `[invariant] …` if one is broken. `onTrace` receives the trace in either case. */
export async function runJobSeed(seed: number, onTrace?: (trace: readonly string[]) => void): Promise<void> {
	await runWorld({ seed, onTrace }, runFaults);
	if (seed % 4 > 0) return;
	await runWorld({ seed, onTrace }, runPlannedChanges);
}

async function runFaults(world: NodeWorld): Promise<void> {
	const size = world.chance(0.03) ? 7 : world.pick([3, 3, 3, 3, 4, 5]);
	// Early deaths move keys while leases are still valid. Slow probes save CPU time.
	const timing = {
		suspicionTimeoutMs: world.pick([500, 500, 5_000]),
		protocolPeriodMs: world.pick([200, 600, 600, 600]),
	};
	for (let i = 0; i < size; i++) await addWorker(world, { ...timing, clockRate: world.pick([0.99, 1, 1.01]) });
	await world.cluster.sleep(5_000);
	const jobs = new ExclusiveJobs(world, Math.floor(size / 2) + 1);
	await jobs.settle(RECOVERY_MS);
	await overlapJobFaults(world, jobs);
	await jobs.settle(RECOVERY_MS);
}

export async function overlapJobFaults(world: NodeWorld, jobs: ExclusiveJobs): Promise<void> {
	const faults: unknown[] = [];
	for (let count = 2 + world.below(5); count > 0; count--) {
		await world.cluster.sleep(world.pick(GAPS_MS) + world.below(200));
		faults.push(apply(world, FAULTS, jobs));
	}
	await Promise.all(faults);
}

async function runPlannedChanges(world: NodeWorld): Promise<void> {
	const jobs = new ExclusiveJobs(world, undefined);
	for (let i = 0; i < 3; i++) await addWorker(world);
	await jobs.settle(10_000);
	for (let count = 0; count < 5; count++) {
		await apply(world, PLANNED, jobs);
		// Otherwise all members that a new node knows could leave before it has joined.
		await Promise.all(world.running.map(({ mesh }) => mesh.ready()));
		await world.cluster.sleep(world.pick(GAPS_MS));
	}
	await world.running[0]!.mesh.setTags({ ...WORKER, w: '1' });
	await jobs.settle(10_000);
}

function apply(world: NodeWorld, changes: typeof FAULTS, jobs: ExclusiveJobs): unknown {
	const target = world.pick(world.running.filter(({ process }) => !process.loop.isPaused));
	if (!target) return undefined;
	const [kind, change] = world.pick(Object.entries(changes));
	world.cluster.log(`${kind} on ${target.id}`);
	return change(world, target, jobs);
}

/** Overrides the random options that rule out a quorum or only cost time. */
export function addWorker(world: NodeWorld, options?: Omit<NodeOptions, 'name'>): Promise<Instance> {
	const unset = { compat: undefined, keys: undefined, stateDir: undefined, seeds: undefined };
	return world.add({ ...unset, extensions: true, tags: WORKER, ...options });
}

export async function replace(world: NodeWorld, { name }: Instance, how: 'kill' | 'vanish'): Promise<void> {
	world.cluster[how](name);
	await world.cluster.sleep(world.pick(GAPS_MS));
	await world.cluster.restart(name, { newAddress: world.chance(0.3) });
}

/** Between the target, sometimes with other nodes, and most of the rest; in one direction or both. */
export function linkFault(options: LinkOptions): (world: NodeWorld, target: Instance) => Promise<void> {
	return async (world, target) => {
		const names = world.running.map(({ name }) => name);
		const inside = names.filter((name) => name === target.name || world.chance(0.15));
		const outside = names.filter((name) => !inside.includes(name) && world.chance(0.9));
		const [from, to] = world.chance(0.5) ? [inside, outside] : [outside, inside];
		const end = world.cluster.link(from, to, { ...options, oneWay: world.chance(0.3) });
		await world.cluster.sleep(world.pick(DURATIONS_MS));
		end();
	};
}
