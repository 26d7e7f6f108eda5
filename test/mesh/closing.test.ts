// What happens to messages and running work when a node closes or leaves.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

describe('close', () => {
	it.each([1, 200])('delivers %i messages of the same turn to every member, once and in order', (count) =>
		runCluster({}, async (cluster) => {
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
			await cluster.sleep(100);
			expect(received[1]).toEqual(sent);
		}),
	);

	it('in a subscriber delivers the remaining local messages once', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a']);
			const received: string[] = [];
			a.subscribe('t', (message) => received.push(message.text()) === 2 && a.close());
			await Promise.all([...'wxyz'].map((text) => a.publish('t', text)));
			await a.close();
			expect(received).toEqual([...'wxyz']);
		}));
});

describe('leave', () => {
	type Stop = (mesh: Mesh, cluster: TestCluster) => Promise<unknown>;
	const STOPS: Record<string, Stop> = {
		'returns it': (mesh) => mesh.leave(),
		'awaits it': async (mesh) => void (await mesh.leave()),
		'awaits it after other work': async (mesh, cluster) => {
			await cluster.sleep(50);
			await mesh.leave().finally(() => undefined);
		},
		'awaits it long after the call': async (mesh, cluster) => {
			const leaving = mesh.leave();
			await cluster.sleep(200);
			await Promise.all([leaving]);
		},
	};

	describe.each(Object.entries(STOPS))('does not wait for work that %s', (_, stop) => {
		it.each(['none', 'serf'] as const)('a handler with compat %s', (compat) =>
			runCluster({}, async (cluster) => {
				const [a, b] = await startNodes(cluster, ['a', 'b'], { compat });
				b.handle('stop', () => stop(b, cluster));
				b.handle('slow', () => cluster.sleep(400).then(() => 'done'));
				const slow = a.request('b', 'slow');
				a.request('b', 'stop').catch(() => undefined);
				await cluster.sleep(1_000);
				expect(a.member('b')?.state).toBe('left');
				expect((await slow).text()).toBe('done');
			}),
		);

		it('a job', () =>
			runCluster({}, async (cluster) => {
				const [a] = await startNodes(cluster, ['a'], { weight: 0 });
				const [b] = await startNodes(cluster, ['b']);
				b.own('job', () => stop(b, cluster));
				await cluster.until(() => !b.readiness.ready);
				await cluster.sleep(1_000);
				expect(a.member('b')?.state).toBe('left');
			}));
	});

	it('waits for the reply of a handler that calls it without awaiting it', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			b.handle('stop', async () => {
				void b.leave().then(() => undefined);
				await cluster.sleep(500);
				return 'bye';
			});
			expect((await a.request('b', 'stop')).text()).toBe('bye');
		}));
});
