// Leave: on a healthy network, the work that a node has accepted finishes before it closes.

import type { Area, Instance, NodeWorld } from '../world.ts';

export function leave(world: NodeWorld): Area {
	const scene = (run: (leaver: Instance, peer: Instance) => Promise<void>) => async () => {
		const [leaver, peer] = world.running as [Instance, Instance];
		await run(leaver, peer);
		await world.cluster.restart(leaver.name);
	};
	const check = (holds: boolean, detail: string): void => world.check('leave-finishes-work', holds, detail);
	return {
		scenes: {
			leaveUnderRequests: scene(async (leaver, peer) => {
				if (!world.hasMessages) return;
				let accepted = 0;
				leaver.mesh.handle('work', () => {
					accepted++;
					return leaver.process.sleep(200);
				});
				const replies: Promise<boolean>[] = [];
				const left = world.cluster.sleep(100).then(() => world.leave(leaver));
				while (leaver.process.isListening) {
					const reply = peer.mesh.request(leaver.name, 'work', undefined, { timeoutMs: 1_000 });
					replies.push(reply.then(Boolean, () => false));
					await world.cluster.sleep(70);
				}
				await left;
				const answered = (await Promise.all(replies)).filter(Boolean).length;
				check(
					answered === accepted && accepted > 2,
					`${leaver.id} accepted ${accepted} requests and answered ${answered}`,
				);
			}),
			leaveWithQueuedMessages: scene(async (leaver, peer) => {
				if (!world.hasMessages || world.options.compat === 'serf') return;
				let received = 0;
				const stop = peer.mesh.subscribe('state', () => received++);
				const data = 'x'.repeat(world.shares.streams === 1 ? 2_000 : 900);
				for (let i = 0; i < 40; i++) void leaver.mesh.publish('state', data);
				await world.leave(leaver);
				stop();
				check(received === 40, `${peer.id} received ${received} of 40 messages`);
			}),
			leaveAfterStoppingJob: scene(async (leaver) => {
				const { id, mesh, process } = leaver;
				let key = 0;
				while (mesh.ring.owner(key) !== mesh.name) key++;
				let state = 'waiting';
				const stop = mesh.own(key, async () => {
					state = 'running';
					await process.sleep(1_800);
					state = 'done';
				});
				await world.cluster.until(() => state === 'running');
				stop();
				await world.leave(leaver);
				check(state === 'done', `${id} closed while a stopped job was running`);
			}),
		},
	};
}
