// What happens to messages and running work when a node closes or leaves.

import { describe, expect, it } from 'vitest';
import { simulated, startNodes } from '../support/simulated.ts';

describe('close', () => {
	it.each([1, 200])('delivers %i messages of the same turn to every member, once and in order', (count) =>
		simulated(async (cluster) => {
			const nodes = await startNodes(cluster, ['a', 'b']);
			const received = nodes.map((mesh) => {
				const list: number[] = [];
				mesh.subscribe('t', (message) => list.push(message.json<{ i: number }>().i));
				return list;
			});
			const sent = Array.from({ length: count + 1 }, (_, i) => i);
			await nodes[0].publish('t', { i: 0 });
			for (const i of sent.slice(1)) void nodes[0].publish('t', { i, padding: 'x'.repeat(50) });
			await nodes[0].close();
			expect(received[0]).toEqual(sent);
			await cluster.advance(100);
			expect(received[1]).toEqual(sent);
		})(),
	);

	it(
		'in a subscriber delivers the remaining local messages once',
		simulated(async (cluster) => {
			const [a] = await startNodes(cluster, ['a']);
			const received: string[] = [];
			a.subscribe('t', (message) => received.push(message.text()) === 2 && a.close());
			await Promise.all([...'wxyz'].map((text) => a.publish('t', text)));
			await a.close();
			expect(received).toEqual([...'wxyz']);
		}),
	);
});
