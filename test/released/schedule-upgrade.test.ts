// A rolling upgrade from the release with schedules, and the rollback, in simulated time.

import { describe, expect, it } from 'vitest';
import type { ScheduledRun } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { addWorker } from '../api/job-seed.ts';
import { releasedStartNode, rollBack } from '../api/released-node.ts';
import { type Instance, NodeWorld } from '../api/world.ts';

const PERIOD_MS = 8_000;
const NAMES = ['n0', 'n1', 'n2'];
/** Several keys, so that every member owns some. */
const KEYS = ['backup', 'invoices', 'mail', 'report'];

/** The jobs of every process, and the record of their runs. */
class Service {
	readonly dueTimes = new Map(KEYS.map((key) => [key, [] as number[]]));
	readonly overlaps: string[] = [];
	readonly consumers: string[] = [];
	readonly #running = new Set<string>();

	register({ id, mesh, process }: Instance): void {
		for (const [index, key] of KEYS.entries()) {
			const run = ({ dueAt }: ScheduledRun): Promise<void> => {
				this.dueTimes.get(key)!.push(+dueAt);
				return this.#alone(key, () => process.sleep(1_000));
			};
			mesh.schedule(key, PERIOD_MS, run, { quorum: index % 2 === 0 ? 2 : undefined });
		}
		const consume = async (signal: AbortSignal): Promise<void> => {
			this.consumers.push(id);
			while (!signal.aborted) await process.sleep(500);
		};
		mesh.own('consumer', (signal) => this.#alone('consumer', () => consume(signal)), { quorum: 2 });
	}

	async #alone(key: string, run: () => Promise<void>): Promise<void> {
		if (this.#running.has(key)) this.overlaps.push(key);
		this.#running.add(key);
		await run();
		this.#running.delete(key);
	}
}

describe('an upgrade and its rollback', () => {
	it.each([1, 2, 3, 4])('run each due time once, and no job beside itself: seed %i', async (seed) => {
		const released = await releasedStartNode();
		await runCluster({ seed, onWarning: () => undefined }, async (cluster) => {
			const world = new NodeWorld(cluster as SimCluster, seed);
			const service = new Service();
			const outcomes = (): unknown =>
				world.running.flatMap(({ mesh }) => mesh.status.jobs!.flatMap(({ schedule }) => schedule?.lastOutcome ?? []));
			const replace = async (name: string, isReleased: boolean): Promise<void> => {
				await world.leave(world.latest(name));
				await cluster.restart(name);
				if (isReleased) await rollBack(world, world.latest(name), released);
				service.register(world.latest(name));
				await world.latest(name).mesh.ready({ members: NAMES.length });
			};
			for (const _ of NAMES) await addWorker(world, { protocolPeriodMs: 600 });
			for (const name of NAMES) await rollBack(world, world.latest(name), released);
			await cluster.sleep(PERIOD_MS + 1_000);
			for (const instance of world.running) service.register(instance);
			for (const isReleased of [false, true]) {
				await cluster.sleep(PERIOD_MS);
				for (const name of NAMES) await cluster.sleep(world.below(PERIOD_MS)).then(() => replace(name, isReleased));
				await cluster.sleep(2 * PERIOD_MS - (cluster.now % PERIOD_MS) + 2_000);
				expect(outcomes()).toEqual(Array(NAMES.length * KEYS.length).fill('completed'));
			}
			const first = Date.UTC(2026, 0, 1) + 2 * PERIOD_MS;
			const all = Array.from({ length: Math.floor(cluster.now / PERIOD_MS) - 1 }, (_, i) => first + i * PERIOD_MS);
			expect([...service.dueTimes.values()]).toEqual(KEYS.map(() => all));
			expect(service.overlaps).toEqual([]);
			expect(service.consumers.map((id) => id.endsWith('(released)')).join()).toMatch(/^true,.*false,.*true$/);
		});
	});

	it('show the run of the released member, and wait for it while that member is paused', async () => {
		const released = await releasedStartNode();
		await runCluster({ onWarning: () => undefined }, async (cluster) => {
			const world = new NodeWorld(cluster as SimCluster, 1);
			for (const weight of [1, 0, 0]) await addWorker(world, { weight, suspicionTimeoutMs: 30_000 });
			await rollBack(world, world.latest('n0'), released);
			await cluster.sleep(1_000);
			const runners: string[] = [];
			for (const { name, mesh } of world.running)
				mesh.schedule('k', 2_000, () => runners.push(name) && cluster.sleep(20_000));
			await cluster.sleep(2_000);
			const { mesh } = world.latest('n1');
			expect(mesh.status.jobs![0]!.schedule!.runs).toMatchObject([{ runner: 'n0', outcome: 'running' }]);
			await mesh.setWeight(1);
			world.latest('n0').process.loop.pause();
			await cluster.sleep(12_000);
			expect(runners).toEqual(['n0']);
		});
	});
});
