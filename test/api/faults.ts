// The faults that long-lived clusters see. Each one strikes a process, lasts for a random time, and ends.
// A search draws all of `FAULTS`, and says why if it leaves one out.

import type { LinkOptions } from '../../src/testing/index.ts';
import { link, stagger } from './uneven.ts';
import { type Instance, type NodeWorld, SEED_NAMES } from './world.ts';

/** `struck` holds the names that a fault is acting on. */
export type Fault = (world: NodeWorld, target: Instance, struck: Set<string>) => Promise<unknown>;
export type Faults = Readonly<Record<string, Fault>>;

const DURATIONS_MS = [0, 3, 40, 300, 1_500, 4_000, 9_000];
const LINK_DURATIONS_MS = DURATIONS_MS.slice(3);
const DAY_MS = 86_400_000;

/** Processes end, and others take their places. */
export const ENDS = {
	crash: (world, { name }) => restart(world, name, () => world.cluster.kill(name)),
	// Peers keep half-open connections to it.
	hostFailure: (world, { name }) => restart(world, name, () => world.cluster.vanish(name)),
	plannedRestart: (world, target) => restart(world, target.name, () => world.leave(target)),
	async crashLoop(world, { name }) {
		for (let i = 0; i < 3; i++) {
			await world.cluster.restart(name);
			await world.cluster.sleep(world.below(world.pick([600, 600, 2_500])));
		}
	},
	async newNameOnOldAddress(world, target) {
		if (SEED_NAMES.includes(target.name)) return;
		world.cluster.kill(target.name);
		await wait(world);
		await world.addSuccessor(target);
	},
	async frequentTags(world, { name, mesh }) {
		for (let load = 0; load < 20; load++) {
			await mesh.setTags({ load: `${load}` });
			await world.cluster.sleep(20);
		}
		await restart(world, name, () => world.cluster.vanish(name));
	},
	async massCrash(world, target, struck) {
		const others = namesOf(world.running).filter((name) => !struck.has(name) && world.chance(0.4));
		for (const name of others) struck.add(name);
		await stagger(world, [target.name, ...others], (name) => restart(world, name, () => world.cluster.kill(name)));
		for (const name of others) struck.delete(name);
	},
} satisfies Faults;

/** A process or its host has trouble, and keeps its memory. */
export const HOST_FAULTS = {
	pause: pauseFault(DURATIONS_MS),
	async regularPauses(world, target) {
		for (let i = 0; i < 4; i++) {
			await pauseFault([300])(world, target);
			await world.cluster.sleep(700);
		}
	},
	async outOfDescriptors(world, { process }) {
		process.isOutOfDescriptors = true;
		await wait(world);
		process.isOutOfDescriptors = false;
	},
	async clockStep(world, { process: { clock } }) {
		const { wallMs } = clock;
		const stepMs = world.pick([-1, 1]) * world.pick([3_000, 15_000, DAY_MS]);
		world.cluster.log(`by ${stepMs} ms`);
		clock.wallMs = (instant) => wallMs(instant) + stepMs;
		await world.cluster.sleep(world.pick([2_000, 7_000]));
		clock.wallMs = wallMs;
	},
} satisfies Faults;

export const NETWORK_FAULTS = {
	partition: linkFault({ loss: 1, tcp: false }),
	udpBlocked: linkFault({ loss: 1 }),
	tcpBlocked: linkFault({ tcp: false }),
	packetLoss: linkFault({ loss: 0.3 }),
	smallMtu: linkFault({ mtuBytes: 1_252 }),
	regions: linkFault({ delayMs: 75 }),
	rejectingFirewall: linkFault({ loss: 1, tcp: 'refuse' }),
	resettingPartition: linkFault({ loss: 1, tcp: 'reset' }),
	async cutPath(world, { name }) {
		const peers = namesOf(world.running).filter((each) => each !== name && world.chance(0.5));
		await linkFor(world, LINK_DURATIONS_MS, [name], peers, { loss: 1, tcp: false, oneWay: world.chance(0.4) });
	},
	async connectionReset({ cluster, running }, { name }) {
		cluster.link(name, namesOf(running), { tcp: 'reset' })();
	},
	// Long enough for it to become degraded.
	async lossyMember(world, { name }) {
		const loss = world.pick([0.3, 0.5, 0.8]);
		await linkFor(world, [12_000], [name], namesOf(world.running), { loss, tcpLoss: loss });
	},
	async slowLink(world, { name }) {
		const options = { bytesPerSecond: world.pick([8_000, 125_000]), tcpLoss: world.pick([0, 0.05]) };
		await linkFor(world, [1_500, 9_000], [name], namesOf(world.running), options);
	},
} satisfies Faults;

export const FAULTS: Faults = {
	...ENDS,
	...HOST_FAULTS,
	...NETWORK_FAULTS,
	suspension,
	scaleUp: (world) => world.add(),
};

/** A pause that also stops the monotonic clock. */
export async function suspension(world: NodeWorld, { name }: Instance): Promise<void> {
	world.cluster.suspend(name);
	await world.cluster.sleep(world.pick([300, 4_000, 9_000]));
	world.cluster.resume(name);
}

export function pauseFault(durationsMs: readonly number[]): (world: NodeWorld, target: Instance) => Promise<void> {
	return async (world, { name }) => {
		world.cluster.pause(name);
		await world.cluster.sleep(world.pick(durationsMs));
		world.cluster.resume(name);
	};
}

/** Between a random group around the target and all other nodes, in one direction or both. */
export function linkFault(options: LinkOptions, durationsMs: readonly number[] = LINK_DURATIONS_MS): Fault {
	return (world, target) => {
		const names = namesOf(world.running);
		const inside = names.filter((name) => name === target.name || world.chance(0.25));
		const outside = names.filter((name) => !inside.includes(name));
		const [from, to] = world.chance(0.5) ? [inside, outside] : [outside, inside];
		return linkFor(world, durationsMs, from, to, { ...options, oneWay: world.chance(0.4) });
	};
}

export async function restart(world: NodeWorld, name: string, stop: () => unknown): Promise<void> {
	await stop();
	await wait(world);
	const clockOffsetMs = world.pick(world.clockOffsetsMs);
	await world.cluster.restart(name, { newAddress: world.chance(0.5), clockOffsetMs });
}

export function namesOf(instances: readonly Instance[]): string[] {
	return instances.map(({ name }) => name);
}

async function linkFor(
	world: NodeWorld,
	durationsMs: readonly number[],
	from: readonly string[],
	to: readonly string[],
	options: LinkOptions & { readonly oneWay?: boolean },
): Promise<void> {
	const durationMs = world.pick(durationsMs);
	const end = await link(world, from, to, options);
	await world.cluster.sleep(durationMs);
	await end();
}

function wait(world: NodeWorld): Promise<void> {
	return world.cluster.sleep(world.pick(DURATIONS_MS));
}
