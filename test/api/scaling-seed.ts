// Runs one seed in which a cluster grows up to eightfold, in one or two waves.
// Jobs and due times without a quorum run once only without faults, so half of the seeds check them and then shrink the
// cluster by graceful leaves. The other half has packet loss, busy new nodes or wrong clocks, and checks only readiness.

import type { NodeOptions } from '../../src/testing/index.ts';
import { ExclusiveJobs, WORKER } from './areas/exclusive-jobs.ts';
import { RegistryArea } from './areas/registries.ts';
import { Schedules } from './areas/schedules.ts';
import { SHORT_TURN_MS } from './busy.ts';
import { addWorker } from './job-seed.ts';
import { tagRateOf } from './load-tags.ts';
import { runWorld } from './run-world.ts';
import type { Instance, NodeWorld } from './world.ts';

type Options = Omit<NodeOptions, 'name'>;

interface Faults {
	readonly loss: number;
	/** The turns of the new nodes; 0 if they are idle. */
	readonly turnMs: number;
	readonly clockOffsetsMs: readonly number[];
}

const NO_FAULTS: Faults = { loss: 0, turnMs: 0, clockOffsetsMs: [0] };
const MEMBERS_MAX = 32;
/** Includes the 3 s of a node that finds no older member, and the time for a long list. */
const READY_MS = 8_000;
/** A busy node tries its addresses at the pace of its turns. */
const READY_WITH_FAULTS_MS = 30_000;
const SETTLE_MS = 15_000;

/** Rejects with `[invariant] …` if one is broken. Even seeds use only UDP. `onTrace` receives the trace in either case. */
export function runScalingSeed(seed: number, onTrace?: (trace: readonly string[]) => void): Promise<void> {
	const network = { delayMs: seed % 5 === 0 ? 20 : 0 };
	return runWorld({ seed, network, onTrace }, (world) => {
		// Two or three such records fit into a packet, so the member list needs several round trips.
		const tagBytes = world.pick([1, 400]);
		const options = { streams: seed % 2 === 1, tags: { ...WORKER, note: 'x'.repeat(tagBytes) } };
		if (seed % 4 < 2) return runWithJobs(world, options);
		// Large tags that change at the highest rate bring more packets than a process with long turns can read.
		const isFlooded = tagBytes > 1 && tagRateOf(seed) > 20;
		return runWithFaults(world, options, isFlooded ? 100 : SHORT_TURN_MS);
	});
}

async function runWithJobs(world: NodeWorld, options: Options): Promise<void> {
	const jobs = new ExclusiveJobs(world, undefined);
	const schedules = new Schedules(world, undefined);
	const registries = new RegistryArea(world, 2);
	world.areas.push(registries);
	schedules.onRepeat = (detail) => world.check('due-time-runs-once', false, detail);
	const settle = async (): Promise<void> => {
		await jobs.settle(SETTLE_MS);
		await registries.recovered();
	};

	const size = world.pick([1, 2, 3, 4, 4, 12]);
	await startCluster(world, size, options);
	const from = world.cluster.now;
	await schedules.nearDueTime(world.running[0]!, -world.below(1_500));
	await grow(world, options, NO_FAULTS);
	await settle();

	await shrink(world, 1 + world.below(size));
	await settle();
	await schedules.checkAll('due-time-runs-once', from);
}

async function runWithFaults(world: NodeWorld, options: Options, longTurnMs: number): Promise<void> {
	await startCluster(world, world.pick([1, 3, 8, 12, 12, 20]), options);
	await grow(world, options, {
		loss: world.pick([0, 0.05, 0.05]),
		turnMs: world.pick([0, 0, 100, longTurnMs]),
		clockOffsetsMs: world.pick([[0], [0, -60_000, 60_000]]),
	});
}

function addresses(subnet: number, count: number): string[] {
	return Array.from({ length: count }, (_, i) => `10.1.${subnet}.${100 + i}`);
}

async function startCluster(world: NodeWorld, size: number, options: Options): Promise<void> {
	for (const ip of addresses(5, size)) await (await addWorker(world, { ...options, ip })).mesh.ready();
	await world.cluster.sleep(4_000);
}

async function grow(world: NodeWorld, options: Options, faults: Faults): Promise<void> {
	const { cluster } = world;
	const old = world.running.map(({ name }) => name);
	const count = Math.min(world.pick([3, old.length * world.pick([1, 3, 5, 7])]), MEMBERS_MAX - old.length);
	// Discovery sorts the addresses, so the subnet decides which of them a new node tries first.
	const added = addresses(world.pick([2, 2, 2, 7]), count);
	const absent = addresses(world.pick([1, 3, 3, 8]), world.pick([0, 0, 1, 12, 40, 150]));
	const seeds = [...addresses(5, world.pick([1, old.length])), ...added, ...absent].sort();
	const plan = {
		spreadMs: world.pick([1, 300, 1_000]),
		secondWaveMs: world.pick([0, 3_000 + world.below(2_000)]),
		distanceMs: world.pick([0, 60]),
	};
	cluster.log(`growth by ${count} with ${seeds.length} seeds: ${JSON.stringify({ ...plan, ...faults })}`);
	const readyMs = faults === NO_FAULTS ? READY_MS : READY_WITH_FAULTS_MS;

	const started = [...old];
	const start = async (ip: string, index: number): Promise<void> => {
		await cluster.sleep(world.below(plan.spreadMs) + (index % 2) * plan.secondWaveMs);
		const clockOffsetMs = world.pick(faults.clockOffsetsMs);
		const { id, name, mesh } = await addWorker(world, { ...options, ip, seeds, clockOffsetMs });
		if (plan.distanceMs > 0) cluster.link(name, old, { delayMs: plan.distanceMs });
		if (faults.loss > 0) cluster.link(name, [...started], { loss: faults.loss });
		started.push(name);
		if (faults.turnMs > 0) cluster.busy(name, { turnMs: faults.turnMs });
		const checkMembers = (): void => {
			const unknown = old.filter((each) => !mesh.ring.has(each));
			world.check('ready-knows-cluster', unknown.length === 0, `${id} is ready without ${unknown}`);
		};
		const problem = (): string | false => !mesh.readiness.ready && `${id}: ${mesh.readiness.reasons}`;
		await Promise.all([mesh.ready().then(checkMembers), world.eventually('owner-becomes-ready', readyMs, problem)]);
	};
	await Promise.all(added.map(start));
}

async function shrink(world: NodeWorld, size: number): Promise<void> {
	const leaving = world.running;
	for (let i = 0; i < size; i++) leaving.splice(world.below(leaving.length), 1);
	const spreadMs = world.pick([1, 1_000, 5_000]);
	const leave = async (instance: Instance): Promise<void> => {
		await world.cluster.sleep(world.below(spreadMs));
		await world.leave(instance);
	};
	await Promise.all(leaving.map(leave));
}
