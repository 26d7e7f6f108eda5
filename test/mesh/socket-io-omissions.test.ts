// The report of a targeted sender reaches a server that it has left out, also at the edges of the sender's knowledge.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { converged } from '../support/simulated.ts';
import { type Chat, chatOn } from '../support/socket-io/chats.ts';

type Setup = (mesh: Mesh) => unknown;

/**
 * The client of b joins `red`, and a emits to that room before it has learned of it. Returns a, and the senders of b's
 * `missed` events. No death or lost message can cause one.
 */
async function leaveOut(cluster: TestCluster, setup?: Setup): Promise<{ a: Chat; b: Chat; missed: unknown[] }> {
	const start = async (name: string, beforeAdapter?: Setup): Promise<Chat> => {
		const mesh = await cluster.start({ name, suspicionTimeoutMs: 120_000 });
		beforeAdapter?.(mesh);
		return chatOn(mesh, {}, { targeted: true });
	};
	const [a, b] = [await start('a', setup), await start('b')];
	const missed: unknown[] = [];
	b.mesh.on('missed', ({ from }) => missed.push(from));
	a.socket.join(['red', 'home']);
	await converged(cluster);
	await cluster.sleep(1_000);
	cluster.partition('b', 'a', { oneWay: true });
	b.socket.join('red');
	await cluster.sleep(1_200);
	a.io.to('red').emit('event');
	return { a, b, missed };
}

describe('a server that a sender has left out emits missed', () => {
	it('if the sender leaves it out again when it has the new rooms, but has not reported yet', () =>
		runCluster({}, async (cluster) => {
			let emit: (() => void) | undefined;
			// This listener runs when the copy has changed, and before that of the adapter.
			const setup: Setup = (mesh) => mesh.registry('socket.io#rooms').on('change', () => emit?.());
			const { a, b, missed } = await leaveOut(cluster, setup);
			emit = () => a.io.to('home').emit('event');
			cluster.heal();
			await cluster.sleep(3_000);
			expect([b.events, missed]).toEqual([[], ['a']]);
		}));

	it('if the sender leaves before it has received the new rooms', () =>
		runCluster({}, async (cluster) => {
			const { a, b, missed } = await leaveOut(cluster);
			void a.mesh.leave();
			// Waits only briefly, because `b` would later also learn that its acknowledgements have not arrived.
			await cluster.sleep(100);
			expect([b.events, missed]).toEqual([[], ['a']]);
		}));
});
