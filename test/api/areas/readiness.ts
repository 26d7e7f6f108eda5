// Readiness and names. No run has two live processes with one name, so no node may lose its name.

import type { Area, Instance, NodeWorld } from '../world.ts';

export function readiness(world: NodeWorld): Area {
	const becomesReady = ({ id, mesh }: Instance): Promise<void> =>
		world.eventually('owner-becomes-ready', 15_000, () => !mesh.readiness.ready && `${id}: ${mesh.readiness.reasons}`);
	return {
		started({ id, mesh }) {
			mesh.on('conflict', ({ lost, claimed }) =>
				world.check('name-needs-live-rival', !lost, `${id} lost to ${claimed.host}`),
			);
		},
		recovered: () => Promise.all(world.running.map(becomesReady)),
		scenes: {
			async joinThroughSeed() {
				const { id, mesh } = await world.add({ seeds: ['192.0.2.1', world.pick(world.running).name] });
				await mesh.ready();
				world.check(
					'not-ready-alone',
					mesh.members.length === world.running.length,
					`${id} has ${mesh.members.length} members`,
				);
			},
			async joinTwiceAtOnce() {
				const [{ id, mesh }, peer] = world.running as [Instance, Instance];
				let settled = 0;
				for (let i = 0; i < 2; i++) void mesh.join([peer.name]).then(() => settled++);
				await world.eventually('request-settles', 3_000, () => settled < 2 && `a join of ${id} is pending`);
			},
			async joinWithoutUdp() {
				if (world.shares.streams < 1) return;
				const others = world.running.map(({ name }) => name);
				const instance = await world.add();
				const [from, to] = world.chance(0.5) ? [others, instance.name] : [instance.name, others];
				const end = world.cluster.link(from, to, { loss: 1, oneWay: world.chance(0.5) });
				await becomesReady(instance);
				end();
			},
		},
	};
}
