// Reports of lost messages and of a degraded member pass between the release and the current build, in simulated time.

import { describe, expect, it } from 'vitest';
import { type Mesh, startNode } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { releasedStartNode } from '../api/released-node.ts';
import { QUIET, startBuilds } from './mixed-cluster.ts';

const OTHERS = ['b', 'c', 'd'];

const released = await releasedStartNode();

describe.each(['released', 'current'])('a %s reporter among members of the other build', (build) => {
	/** Resolves to the reporter and one of the others. */
	async function startMixed(cluster: TestCluster): Promise<[Mesh, Mesh]> {
		const meshes = await startBuilds(cluster, ['reporter', ...OTHERS], (name) =>
			(name === 'reporter') === (build === 'released') ? released : startNode,
		);
		return [meshes[0]!, meshes[1]!];
	}

	it('reports a message that has expired', async () => {
		await runCluster(QUIET, async (cluster) => {
			const [reporter, b] = await startMixed(cluster);
			const missed: unknown[] = [];
			b.on('missed', (event) => missed.push(event));
			const heal = cluster.partition('reporter', 'b');
			expect(await reporter.send('b', 'evict')).toEqual({ told: 0, of: 1 });
			heal();
			await cluster.until(() => missed.length > 0);
			expect(missed).toStrictEqual([{ from: 'reporter', topic: 'evict' }]);
			expect(b.status.messages).toMatchObject({ lastLoss: { member: 'reporter', reason: 'expired' } });
		});
	});

	it('reports that it loses packets, and that it has recovered', async () => {
		await runCluster(QUIET, async (cluster) => {
			const [, b] = await startMixed(cluster);
			const repair = cluster.link('reporter', OTHERS, { loss: 0.5, tcpLoss: 0.5 });
			await cluster.until(() => b.member('reporter')?.degraded);
			repair();
			await cluster.until(() => !b.member('reporter')?.degraded, { timeoutMs: 120_000 });
			expect(b.member('reporter')?.state).toBe('alive');
		});
	});
});
