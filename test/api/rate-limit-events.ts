// The events of the search for rate limits, of which each seed has one to three.

import type { Clients } from './rate-limit-clients.ts';
import type { Deployment } from './rate-limit-deployment.ts';

/** The first seconds of a load that the other processes have not seen coming. */
const SUDDEN_MS = 2_000;

/** Events after which the admissions are still within 1 % of the limit, except for the clients that they exempt. */
export const EVENTS: Readonly<Record<string, (deployment: Deployment, clients: Clients) => Promise<unknown>>> = {
	'rolling restart with new names': (deployment) =>
		deployment.roll(async (name) => {
			await deployment.start();
			await deployment.world.cluster.sleep(deployment.world.below(1_000));
			await deployment.stop(name);
		}),

	'rolling restart with the same names': (deployment) =>
		deployment.roll(async (name) => {
			await deployment.stop(name);
			await deployment.world.cluster.sleep(deployment.world.below(1_000));
			await deployment.start(name);
		}),

	'each process is killed in turn': (deployment) =>
		deployment.roll(async (name) => {
			const { world, serving, layout } = deployment;
			serving.delete(name);
			world.cluster.kill(name);
			await world.cluster.sleep(world.below(1_500));
			await deployment.start(world.chance(0.5) ? name : undefined);
			// Busy processes need seconds to notice a crash, in which a second one would take the last copy of some keys.
			if (layout.turnMs > 0) await deployment.settle();
		}),

	async 'a host is lost'(deployment) {
		deployment.loseHostOf(deployment.world.pick(deployment.names));
		await deployment.world.cluster.sleep(8_000);
	},

	async 'a pause of 3 s'({ world, serving, names }) {
		const name = world.pick(names);
		serving.delete(name);
		world.cluster.pause(name);
		await world.cluster.sleep(3_000);
		world.cluster.resume(name);
		serving.add(name);
	},

	'up to ten processes': (deployment) => deployment.scaleTo(10),

	'all processes but one leave at once': (deployment) => deployment.scaleTo(1),

	'a worker without the limiter joins': ({ world }) => world.cluster.start({ name: `worker-${world.cluster.now}` }),

	'a broken link': (deployment, clients) =>
		clients.exemptDuring('a broken link', async () => {
			const { world, names } = deployment;
			const [one, other] = names.splice(world.below(names.length - 1), 2);
			const heal = world.cluster.partition(one!, other!, { oneWay: world.chance(0.3) });
			await world.cluster.sleep(world.pick([1_000, 5_000]));
			heal();
			await clients.untilFirstHoldersCount();
		}),

	async 'a sudden load on one process'({ world, names, layout }, clients) {
		const end = world.cluster.busy(world.pick(names), { turnMs: 300 });
		await clients.exemptDuring('a sudden load', () => world.cluster.sleep(SUDDEN_MS));
		await world.cluster.sleep(3_000);
		if (layout.turnMs === 0) end();
	},
};
