// Back pressure of `publish` in a Serf cluster: it slows bursts down, but not steady traffic.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { IS_SLOW_SUITE } from '../support/slow.ts';

it('members that publish 30 events a second each are not delayed, although gossip is never idle', () =>
	runCluster({}, async (cluster) => {
		const nodes = await startNodes(cluster, ['a', 'b', 'c'], { compat: 'serf' });
		const delaysMs: number[] = [];
		nodes[0].subscribe('tick', (message) => delaysMs.push(cluster.now - message.json<{ at: number }>().at));
		for (let tick = 0; tick < 300; tick++) {
			for (const mesh of nodes) void mesh.publish('tick', { at: cluster.now, by: mesh.name });
			await cluster.sleep(33);
		}
		await cluster.sleep(500);
		expect(delaysMs).toHaveLength(900);
		expect(Math.max(...delaysMs)).toBeLessThan(500);
	}));

if (IS_SLOW_SUITE) {
	it('gossip alone brings nearly all of an awaited burst to the members, and a push/pull the last 512 events', () =>
		runCluster({}, async (cluster) => {
			const names = Array.from({ length: 18 }, (_, i) => `n${i}`);
			const nodes = await startNodes(cluster, names, { compat: 'serf' });
			const received: number[] = [];
			for (const mesh of nodes) mesh.subscribe('deploy', (message) => received.push(message.json<number>()));
			for (let event = 0; event < 700; event++) await nodes[0]!.publish('deploy', event);
			await cluster.sleep(5_000);
			expect(received.length).toBeGreaterThan(0.99 * 700 * nodes.length);
			const recent = (): number => received.filter((event) => event >= 700 - 512).length;
			await cluster.until(() => recent() === 512 * nodes.length, { timeoutMs: 65_000 });
		}));
}
