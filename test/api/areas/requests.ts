// Requests: each process sends unique requests to random members, whose handlers take a random time.

import { MeshError } from '../../../src/mesh/index.ts';
import type { Area, Instance, NodeWorld } from '../world.ts';

export function requests(world: NodeWorld): Area {
	const { cluster } = world;
	let count = 0;
	const request = async (instance: Instance): Promise<void> => {
		const { id, mesh, process } = instance;
		const text = `${id}/${count++}`;
		const timeoutMs = world.pick([300, 2_000, 5_000]);
		const sentAt = cluster.now;
		const reply = mesh.request(world.pick(mesh.members), 'echo', text, { timeoutMs }).catch((error: Error) => error);
		// The second sleep lets all timers fire that became due in a pause.
		const result = await Promise.race([reply, process.sleep(timeoutMs + 1).then(() => process.sleep(1))]);
		world.check('request-settles', result !== undefined, `${text} is pending after ${cluster.now - sentAt} ms`);
		if (result instanceof Error) world.check('no-uncaught-error', result instanceof MeshError, `${result.stack}`);
		else world.check('reply-matches-request', result?.text() === text, `${text} got the reply to ${result?.text()}`);
	};
	return {
		started(instance) {
			instance.mesh.handle('echo', async (message) => {
				await instance.process.sleep(world.pick([0, 50, 700]));
				return message.text();
			});
			return world.repeat(instance, 200, () => request(instance));
		},
	};
}
