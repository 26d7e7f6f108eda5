// Runs one seed in which a cluster grows up to eightfold within a second, and shrinks again by graceful leaves.
// There are no faults, because only then do jobs and due times without a quorum run once.

import type { NodeOptions } from '../../src/testing/index.ts';
import { ExclusiveJobs } from './areas/exclusive-jobs.ts';
import { RegistryArea } from './areas/registries.ts';
import { Schedules } from './areas/schedules.ts';
import { addWorker } from './job-seed.ts';
import { runWorld } from './run-world.ts';
import type { Instance, NodeWorld } from './world.ts';

type Options = Omit<NodeOptions, 'name'>;

/** Includes the 3 s of a node that finds no older member, and the time for a long list. */
const READY_MS = 8_000;
const SETTLE_MS = 15_000;

/** Rejects with `[invariant] …` if one is broken. Even seeds use only UDP. `onTrace` receives the trace in either case. */
export function runScalingSeed(seed: number, onTrace?: (trace: readonly string[]) => void): Promise<void> {
	const network = { delayMs: seed % 5 === 0 ? 20 : 0 };
	return runWorld({ seed, network, onTrace }, (world) => runScaling(world, { streams: seed % 2 === 1 }));
}

async function runScaling(world: NodeWorld, options: Options): Promise<void> {
	const jobs = new ExclusiveJobs(world, undefined);
	const schedules = new Schedules(world, undefined);
	const registries = new RegistryArea(world, 2);
	world.areas.push(registries);
	schedules.onRepeat = (detail) => world.check('due-time-runs-once', false, detail);
	const settle = async (): Promise<void> => {
		await jobs.settle(SETTLE_MS);
		await registries.recovered();
	};

	const size = 1 + world.below(4);
	const first = addresses(5, size);
	for (const ip of first) await (await addWorker(world, { ...options, ip })).mesh.ready();
	await world.cluster.sleep(4_000);
	const from = world.cluster.now;

	// Discovery sorts the addresses, so the subnet decides which of them a new node tries first.
	const added = addresses(world.pick([2, 2, 2, 7]), size * world.pick([1, 3, 5, 7]));
	const absent = addresses(world.pick([1, 3, 3, 8]), world.pick([0, 0, 1, 12, 40]));
	await schedules.nearDueTime(world.running[0]!, -world.below(1_500));
	await grow(world, added, { ...options, seeds: [...first, ...added, ...absent].sort() });
	await settle();

	await shrink(world, 1 + world.below(size));
	await settle();
	await schedules.checkAll('due-time-runs-once', from);
}

function addresses(subnet: number, count: number): string[] {
	return Array.from({ length: count }, (_, i) => `10.1.${subnet}.${100 + i}`);
}

async function grow(world: NodeWorld, ips: readonly string[], options: Options): Promise<void> {
	const old = world.running;
	const spreadMs = world.pick([1, 300, 1_000]);
	const start = async (ip: string): Promise<void> => {
		await world.cluster.sleep(world.below(spreadMs));
		const { id, mesh } = await addWorker(world, { ...options, ip });
		const checkMembers = (): void => {
			const unknown = old.filter(({ name }) => !mesh.ring.has(name)).map(({ name }) => name);
			world.check('ready-knows-cluster', unknown.length === 0, `${id} is ready without ${unknown}`);
		};
		const problem = (): string | false => !mesh.readiness.ready && `${id}: ${mesh.readiness.reasons}`;
		await Promise.all([mesh.ready().then(checkMembers), world.eventually('owner-becomes-ready', READY_MS, problem)]);
	};
	await Promise.all(ips.map(start));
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
