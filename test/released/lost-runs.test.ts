// The warning of a lost run beside members of earlier releases, in simulated time.

import { expect, it } from 'vitest';
import { Doctor } from '../../src/serve/doctor/doctor.ts';
import { asOption } from '../../src/status/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { addWorker } from '../api/job-seed.ts';
import { releasedStartNode, rollBack } from '../api/released-node.ts';
import { type Instance, NodeWorld } from '../api/world.ts';
import { RELEASE_0_3_0, RELEASE_0_4_0, type Release } from './releases.ts';

const NAMES = ['n0', 'n1', 'n2'];
const DUE_AT = new Date('2026-01-01T00:00:10Z');
const RUN_MS = 5_000;
/** Longer than the turns of all members. */
const QUIET_MS = 25_000;

interface Service {
	readonly world: NodeWorld;
	readonly runner: Instance;
	/** The nodes that have warned with `MESH_SCHEDULE_LOST`. */
	readonly warners: readonly string[];
	upgrade(name: string): Promise<void>;
}

/** Three members have a schedule with one due time. Its run has just started on one of the release. */
async function withReleasedRun(release: Release, test: (service: Service) => Promise<void>): Promise<void> {
	const released = await releasedStartNode(release);
	const warners: string[] = [];
	await runCluster(
		{ onWarning: ({ node, code }) => code === 'MESH_SCHEDULE_LOST' && warners.push(node) },
		async (cluster) => {
			const world = new NodeWorld(cluster as SimCluster, 1);
			let runner: Instance | undefined;
			const register = (instance: Instance): void => {
				const run = (): Promise<void> => {
					runner = instance;
					return instance.process.sleep(RUN_MS);
				};
				instance.mesh.schedule('invoices', (after) => (after < DUE_AT ? DUE_AT : null), run);
			};
			const upgrade = async (name: string): Promise<void> => {
				await world.leave(world.latest(name));
				await cluster.restart(name);
				register(world.latest(name));
				await world.latest(name).mesh.ready();
			};
			for (const _ of NAMES) await addWorker(world, { protocolPeriodMs: 600 });
			for (const name of NAMES) await rollBack(world, world.latest(name), released);
			for (const instance of world.running) register(instance);
			await cluster.sleep(2_000);
			// Upgrades the member that would be the last to warn.
			await upgrade(world.latest('n0').mesh.ring.owners('invoices', NAMES.length).at(-1)!);
			await test({ world, runner: await cluster.until(() => runner), warners, upgrade });
		},
	);
}

it('an upgrade from 0.3.0, whose runs have no outcome, causes no warning and no finding of the doctor', () =>
	withReleasedRun(RELEASE_0_3_0, async ({ world, runner, warners, upgrade }) => {
		await world.cluster.sleep(RUN_MS);
		for (const name of NAMES) await upgrade(name);
		await world.cluster.sleep(QUIET_MS);
		const { mesh } = world.latest(runner.name);
		const { checks } = await new Doctor({ mesh, formatSetting: asOption, noNetwork: undefined }).examine({
			only: ['jobs'],
		});
		expect([warners, checks[0]]).toMatchObject([
			[],
			{ result: 'pass', text: expect.stringContaining('unknown outcome') },
		]);
	}));

it('a current member reports the killed run of 0.4.0, although it is the last in turn', () =>
	withReleasedRun(RELEASE_0_4_0, async ({ world, runner, warners }) => {
		const last = runner.mesh.ring.owners('invoices', NAMES.length).at(-1)!;
		await world.cluster.sleep(500);
		world.cluster.kill(runner.name);
		await world.cluster.sleep(QUIET_MS);
		expect(warners).toEqual([last]);
	}));
