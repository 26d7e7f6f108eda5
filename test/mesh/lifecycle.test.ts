// Restart events, draining on leave, and recovery from failures of discovery and storage.

import { describe, expect, it } from 'vitest';
import { createStaticDiscovery, type Discovery } from '../../src/discovery/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { converged, startNodes } from '../support/simulated.ts';

const never = (): Promise<never> => new Promise(() => undefined);
const warnings = ({ trace }: TestCluster): string[] => trace.flatMap((line) => /warning (\w+)/.exec(line)?.[1] ?? []);

it.each<[string, string[], (cluster: TestCluster) => Promise<unknown>]>([
	['an immediate restart', ['restart'], (cluster) => cluster.restart('b')],
	[
		'a restart after a death',
		['dead', 'join', 'restart'],
		async (cluster) => {
			cluster.kill('b');
			await converged(cluster);
			await cluster.restart('b');
		},
	],
	[
		'a refuted death',
		['dead', 'join'],
		async (cluster) => {
			cluster.pause('b');
			await cluster.until(() => cluster.node('a').member('b')?.state === 'dead');
			cluster.resume('b');
		},
	],
	['a tag change', [], (cluster) => cluster.node('b').setTags({ role: 'new' })],
])('%s emits %j', (_, expected, act) =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'b', 'c']);
		const events: string[] = [];
		for (const type of ['join', 'dead', 'restart'] as const) a.on(type, () => events.push(type));
		await act(cluster);
		await cluster.sleep(10_000);
		expect(events).toEqual(expected);
	}),
);

describe('leave', () => {
	it('does not wait for subscribers or for replies to its own requests', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], { leaveTimeoutMs: 30_000 });
			let running = 0;
			const hang = (): Promise<never> => {
				running++;
				return never();
			};
			a.subscribe('event', hang);
			b.handle('request', hang);
			await b.publish('event');
			const failure = a.request('b', 'request').catch((error) => error);
			await cluster.until(() => running === 2);
			const startedAt = cluster.now;
			await a.leave();
			expect(cluster.now - startedAt).toBeLessThan(500);
			expect(await failure).toMatchObject({ code: 'MESH_STOPPED' });
		}));

	it('waits only for leaveTimeoutMs if a handler never returns', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], { leaveTimeoutMs: 3_000 });
			a.handle('request', never);
			const failure = b.request('a', 'request').catch((error) => error);
			await cluster.sleep(100);
			const startedAt = cluster.now;
			expect(await a.leave()).toMatchObject({ told: 1, of: 1 });
			expect(cluster.now - startedAt).toBeCloseTo(3_000, -3);
			expect(await failure).toMatchObject({ code: 'MESH_NO_ANSWER' });
		}));
});

it('restarts a discovery provider that throws, with backoff and one warning', () =>
	runCluster({}, async (cluster) => {
		const a = await cluster.start({ name: 'a' });
		const starts: number[] = [];
		const provider: Discovery = {
			name: 'flaky',
			health: createStaticDiscovery({ peers: [], defaultPort: 1 }).health,
			async *watch() {
				if (starts.push(cluster.now) <= 3) throw new Error('broken');
				yield [a.address];
			},
		};
		await startNodes(cluster, ['b'], { discovery: [provider] });
		expect(starts).toEqual([0, 1_000, 3_000, 7_000]);
		expect(warnings(cluster)).toEqual(['MESH_DISCOVERY_FAILED']);
	}));

it('writes a state file that was unreadable at the start once storage recovers', () =>
	runCluster({}, async (cluster) => {
		await cluster.start({ name: 'a' });
		const starting = cluster.start({ name: 'b', bindHost: '10.0.0.9', stateDir: 'state' });
		const process = (cluster as SimCluster).process('b');
		process.isOutOfDescriptors = true;
		await starting;
		await cluster.sleep(5_000);
		process.isOutOfDescriptors = false;
		await cluster.sleep(5_000);
		// At a new address and without seeds, only the state file leads back to the cluster.
		await cluster.restart('b', { newAddress: true, seeds: [] });
		await converged(cluster);
		expect(warnings(cluster).filter((code) => code === 'MESH_STATE_FAILED')).toHaveLength(1);
	}));
