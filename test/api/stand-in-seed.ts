// Runs one seed of the search for stand-ins: jobs that fail, end slowly or are missing, in deploys, scalings and faults.

import type { RunOptions } from '../../src/testing/index.ts';
import { QUORUM_END_MS } from './areas/exclusion.ts';
import { PLANNED_END_MS, WORKER } from './areas/exclusive-jobs.ts';
import { FallibleJobs, OUTAGE, type Traits } from './areas/fallible-jobs.ts';
import { addWorker, overlapJobFaults, RECOVERY_MS } from './job-seed.ts';
import { releasedStartNode, rollBack } from './released-node.ts';
import { runWorld } from './run-world.ts';
import type { Instance, NodeWorld } from './world.ts';

interface Scene extends Traits {
	readonly world: NodeWorld;
	readonly jobs: FallibleJobs;
	readonly hasFaults: boolean;
}

/** The longest time from abort to return that the guarantee allows, if all members drain before they leave. */
const SLOW_END_MS = 17_000;
const QUORUM = 3;
const CHANGE_COUNT = 8;
const GAPS_MS = [0, 0, 40, 300, 1_500, 3_100, 8_000];

/** One at a time, but without waiting for the jobs. */
const CHANGES: Readonly<Record<string, (scene: Scene, target: Instance) => unknown>> = {
	deploy,
	async rollout(scene, target) {
		await Promise.all([scaleOut(scene, target), retire(scene, target)]);
	},
	scaleOut: (scene) => scaleOut(scene),
	async scaleIn(scene) {
		const { running } = scene.world;
		const leaving = running.slice(QUORUM).filter(() => scene.world.chance(0.7));
		await Promise.all(leaving.map((each) => retire(scene, each)));
	},
	weight: ({ world }, { mesh }) => mesh.setWeight(world.pick([0, 1, 3])),
	tags: (_, { mesh }) => mesh.setTags(mesh.self.tags.role ? {} : WORKER),
	register: ({ jobs }, target) => jobs.registerAll(target),
	outage: ({ world, jobs }, target) => jobs.setThrowing(target, world.chance(0.6)),
};

/**
 * Rejects with `[invariant] …` if one is broken. Every third seed has faults. Every fourth has members of the release,
 * and so needs the git history.
 */
export async function runStandInSeed(seed: number, onTrace?: (trace: readonly string[]) => void): Promise<void> {
	const released = seed % 4 === 0 ? await releasedStartNode() : undefined;
	// A slow network widens the moments in which members do not know of each other.
	const network = { delayMs: seed % 5 < 2 ? 0 : 30 };
	await runWorld({ seed, network, onTrace, onWarning }, async (world) => {
		const quorum = world.chance(0.25) && !world.largeSize ? QUORUM : undefined;
		const endMs = quorum ? QUORUM_END_MS : !released && world.chance(0.5) ? SLOW_END_MS : PLANNED_END_MS;
		const traits = { quorum, endMs, failMs: world.pick([0, 0, 0, 300, 300, 5_000, 5_000, 29_000]) };
		const size = world.largeSize ?? 3 + world.below(2);
		for (let i = 0; i < size; i++) await add(world);
		await agree(world, 10_000);
		if (released) for (const each of world.running.slice(0, 1 + world.below(2))) await rollBack(world, each, released);
		await agree(world, 10_000);
		world.cluster.log(JSON.stringify(traits));
		const jobs = new FallibleJobs(world, traits);
		await Promise.race([jobs.broken, runHistory({ world, jobs, hasFaults: seed % 3 === 0, ...traits })]);
	});
}

const onWarning: NonNullable<RunOptions['onWarning']> = ({ node, code, message }) => {
	if (code === 'MESH_LISTENER_FAILED' && !message.includes(OUTAGE)) throw new Error(`on ${node}, ${message}`);
};

async function runHistory(scene: Scene): Promise<void> {
	const { world, jobs, hasFaults } = scene;
	const { cluster } = world;
	await cluster.sleep(world.pick([2_000, 10_000]));
	for (let count = 0; count < CHANGE_COUNT; count++) {
		const target = world.pick(world.running);
		const [kind, change] = world.pick(Object.entries(CHANGES));
		cluster.log(`${kind} on ${target.id}`);
		await change(scene, target);
		await cluster.sleep(world.pick(GAPS_MS));
	}
	for (const { mesh } of world.running) if (!mesh.self.tags.role) await mesh.setTags(WORKER);
	await world.running[0]!.mesh.setWeight(1);
	if (hasFaults) {
		jobs.exclusion.hasFaults = true;
		await overlapJobFaults(world);
	}
	await agree(world, hasFaults ? RECOVERY_MS : 10_000);
	await jobs.checkPlaces();
	jobs.stopJobsOf(world.pick(world.running));
	await cluster.sleep(world.pick(GAPS_MS));
	if (world.chance(0.5)) await scaleOut(scene);
	await cluster.sleep(15_000);
}

/** A member of the release returns with the current version. */
async function deploy(scene: Scene, target: Instance): Promise<void> {
	const { world } = scene;
	await retire(scene, target);
	const seeds = seedsOf(scene, world.pick(world.addresses));
	await joined(await world.cluster.restart(target.name, { newAddress: world.chance(0.5), seeds }));
}

/** Without a drain, `leave` waits only 3 s for the runs. */
async function retire({ world, endMs }: Scene, target: Instance): Promise<void> {
	if (endMs > PLANNED_END_MS || world.chance(0.5)) await target.mesh.drain({ minMs: 0, timeoutMs: 30_000 });
	await world.leave(target);
}

/** With one seed, a new member learns of other new ones only by gossip. In faults, that seed may be gone at a restart. */
function seedsOf({ hasFaults }: Scene, seed: string): string[] | undefined {
	return hasFaults ? undefined : [seed];
}

async function scaleOut(scene: Scene, leaving?: Instance): Promise<void> {
	const { world, quorum } = scene;
	const { running } = world;
	const room = (quorum ? 2 * quorum - 1 : (world.largeSize ?? 4) + 4) - running.length;
	const join = async (): Promise<void> => {
		const seed = world.pick(running.filter((each) => each !== leaving)).name;
		await world.cluster.sleep(world.pick([0, world.below(300)]));
		await joined((await add(world, seedsOf(scene, seed))).mesh);
	};
	await Promise.all(Array.from({ length: Math.min(room, 1 + world.below(3)) }, join));
}

/** With the keys that a member of the release gets. */
function add(world: NodeWorld, seeds?: string[]): Promise<Instance> {
	return addWorker(world, { keys: world.options.keys, seeds });
}

/** Otherwise the only member that a new node knows could leave before it has joined. */
function joined(mesh: Instance['mesh']): Promise<unknown> {
	return mesh.ready({ members: 2 });
}

function agree(world: NodeWorld, withinMs: number): Promise<void> {
	return world.eventually('job-runs-where-it-can', withinMs, () => {
		const { running } = world;
		const rings = new Set(running.map(({ mesh }) => mesh.group(WORKER).ring.fingerprint));
		const isWhole = running.every(({ mesh }) => mesh.members.length === running.length);
		return (rings.size > 1 || !isWhole) && 'the members disagree about the ring';
	});
}
