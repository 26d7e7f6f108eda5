// Firewalls and proxies that refuse or reset connections, as the application sees them.

import { describe, expect, it } from 'vitest';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { converged, startNodes } from '../support/simulated.ts';
import { casesOfSuite } from '../support/slow.ts';

const OTHERS = ['a', 'b', 'c', 'd'];
const ALL = [...OTHERS, 'x'];
const SEEDS = [1, 2, 3];

/** Starts five nodes. Returns the names of those that any of them declares dead from then on. */
async function start(cluster: TestCluster): Promise<ReadonlySet<string>> {
	const dead = new Set<string>();
	for (const mesh of await startNodes(cluster, ALL)) mesh.on('dead', ({ name }) => dead.add(name));
	await cluster.sleep(2_000);
	return dead;
}

async function pause(cluster: TestCluster, ms: number): Promise<void> {
	cluster.pause('x');
	await cluster.sleep(ms);
	cluster.resume('x');
}

describe('a live member stays a member and misses no message', () => {
	it.each<[string, (cluster: TestCluster) => Promise<unknown>]>(
		casesOfSuite([
			...[400, 2_000, 4_000].map((ms): [string, (cluster: TestCluster) => Promise<unknown>] => [
				`a firewall rejects its traffic for ${ms} ms`,
				(cluster) => cluster.sleep(ms).then(cluster.link('x', OTHERS, { loss: 1, tcp: 'refuse' })),
			]),
			[
				'it pauses for 400 ms long after its TCP port began to refuse',
				async (cluster) => {
					cluster.link('x', OTHERS, { tcp: 'refuse' });
					await cluster.sleep(5_000);
					await pause(cluster, 400);
				},
			],
			[
				'it pauses for 400 ms after it has survived a reset',
				async (cluster) => {
					cluster.link('x', OTHERS, { tcp: 'reset' });
					await cluster.sleep(500);
					await pause(cluster, 400);
				},
			],
			[
				'its connections are reset during a pause, and new ones succeed',
				async (cluster) => {
					cluster.link('x', OTHERS, { tcp: 'reset' })();
					await pause(cluster, 1_000);
				},
			],
			['all connections are reset and refused', async (cluster) => cluster.link(ALL, ALL, { tcp: 'reset' })],
			[
				'all connections are reset and refused, and 30 % of the packets are lost',
				(cluster) => cluster.sleep(1_000).then(cluster.link(ALL, ALL, { tcp: 'reset', loss: 0.3 })),
			],
		]),
	)('if %s', async (_, fault) => {
		for (const seed of SEEDS) {
			await runCluster({ seed }, async (cluster) => {
				const dead = await start(cluster);
				const received: unknown[] = [];
				cluster.node('x').subscribe('count', (message) => received.push(message.json()));
				const sent = Array.from({ length: 20 }, (_, i) => i);
				for (const i of sent) void cluster.sleep(50 * i).then(() => cluster.node('a').publish('count', i));
				await fault(cluster);
				await cluster.sleep(4_000);
				expect({ seed, dead: [...dead], received }).toEqual({ seed, dead: [], received: sent });
			});
		}
	});
});

it('a partition that resets connections looks like a crash: `told` shows the lost messages, and the views heal', () =>
	runCluster({}, async (cluster) => {
		const dead = await start(cluster);
		const end = cluster.link(['a', 'b'], ['c', 'd', 'x'], { loss: 1, tcp: 'reset' });
		const published = cluster.node('a').publish('evict', 'key');
		await cluster.sleep(400);
		end();
		expect([...dead].sort()).toEqual(ALL);
		expect(await published).toEqual({ told: 1, of: 4 });
		const endedAt = cluster.now;
		await converged(cluster);
		expect(cluster.now - endedAt).toBeLessThan(3_000);
	}));

it('refusals do not count against a paused member while its watches stay open and one witness can connect', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'b', 'c', 'x']);
		const reasons: unknown[] = [];
		for (const mesh of cluster.nodes) mesh.on('suspect', (_, why) => reasons.push(why));
		await cluster.sleep(2_000);
		cluster.link('x', ['a', 'b'], { tcp: 'refuse' });
		await pause(cluster, 4_000);
		expect(a.member('x')?.state).toBe('suspect');
		expect(reasons).toContainEqual(expect.objectContaining({ streamAnswer: 'closed' }));
		expect(reasons).not.toContainEqual(expect.objectContaining({ refusedBy: expect.anything() }));
	}));

// After a reset, the verdict does not wait for a witness whose connection is accepted but not answered. A witness
// whose outgoing connections pass a proxy sees the same for a crashed member, and must not delay its death.
it.each([
	['suspect', ['a']],
	['dead', ['a', 'b']],
])('a paused member is %s if its connections with %j are reset and refused, but c can connect', (state, peers) =>
	runCluster({ seed: 1 }, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'b', 'c', 'x']);
		await cluster.sleep(2_000);
		cluster.link('x', peers, { tcp: 'reset' });
		await pause(cluster, 4_000);
		expect(a.member('x')?.state).toBe(state);
	}),
);

it.each([
	[true, 20, []],
	[true, 300, ['x']],
	[false, 300, []],
])(
	'with deadOnRefusal: %s and turns of %i ms, a crash of the sidecar of x kills %j',
	async (deadOnRefusal, turnMs, names) => {
		const dead = new Set<string>();
		for (const seed of SEEDS) {
			await runCluster({ seed }, async (cluster) => {
				for (const mesh of await startNodes(cluster, ALL, { deadOnRefusal }))
					mesh.on('dead', ({ name }) => dead.add(name));
				await cluster.sleep(2_000);
				cluster.busy('x', { turnMs });
				await cluster.sleep(3_000);
				cluster.link('x', OTHERS, { tcp: 'reset' });
				await cluster.sleep(2_000);
				expect(cluster.node('a').member('x')?.state).not.toBe('dead');
			});
		}
		expect([...dead]).toEqual(names);
	},
);
