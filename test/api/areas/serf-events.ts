// User events in Serf mode: new ones arrive, and those from before the start of a process do not.

import { type Area, type Instance, type NodeWorld, SEED_NAMES } from '../world.ts';

/** Gossip can miss a member; the periodic push/pull repairs that. */
const REPAIR_MS = 65_000;

export function serfEvents(world: NodeWorld): Area {
	// Serf's clocks and history travel over TCP.
	if (world.options.compat !== 'serf' || world.shares.streams < 1) return {};
	const { cluster } = world;
	const received = new Map<Instance, Set<number>>();
	const publishedAt: number[] = [];
	const publish = async ({ mesh }: Instance, count: number, to = world.running): Promise<void> => {
		const first = publishedAt.length;
		for (let i = 0; i < count; i++) await mesh.publish('deploy', publishedAt.push(cluster.now) - 1);
		for (const instance of to) {
			await world.eventually('serf-event-arrives', REPAIR_MS, () => {
				const got = [...received.get(instance)!].filter((event) => event >= first).length;
				return got < count && `${instance.id} has ${got} of ${count} events`;
			});
		}
	};
	return {
		started(instance) {
			const events = new Set<number>();
			received.set(instance, events);
			instance.mesh.subscribe('deploy', (message) => {
				const event = message.json<number>();
				const isNew = publishedAt[event]! >= instance.startedAt && !events.has(event);
				world.check('serf-history-stays-history', isNew, `${instance.id} ran the event of ${publishedAt[event]} ms`);
				events.add(event);
			});
		},
		scenes: {
			async publishBurstThenJoin() {
				const members = world.running;
				await publish(world.pick(members), 700);
				const joiner = await world.add({ seeds: [] });
				await joiner.mesh.join([world.pick(members).name]);
				await publish(joiner, 1, members);
			},
			async restartDuringGossip() {
				const [publisher, other] = world.running as [Instance, Instance];
				await publisher.mesh.publish('deploy', publishedAt.push(cluster.now) - 1);
				await cluster.sleep(20);
				await cluster.restart(other.name, { seeds: [publisher.name] });
			},
			async restartBothSeeds() {
				await publish(world.pick(world.running), 3);
				await cluster.sleep(2_000);
				await Promise.all(SEED_NAMES.map((name) => cluster.restart(name, { seeds: SEED_NAMES })));
				await cluster.sleep(10_000);
			},
		},
	};
}
