// A partition between the release and the current build heals path by path, in simulated time.

import { expect, it } from 'vitest';
import { startNode } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { releasedStartNode } from '../api/released-node.ts';
import { QUIET, startBuilds } from './mixed-cluster.ts';

const MAJORITY = ['a', 'b', 'c'];

it.each(['returning', 'a', 'b'])('heals without a false death in current views, if %s is released', async (old) => {
	const released = await releasedStartNode();
	await runCluster(QUIET, async (cluster) => {
		const meshes = await startBuilds(cluster, [...MAJORITY, 'returning'], (name) =>
			name === old ? released : startNode,
		);
		const dead = new Set<string>();
		for (const mesh of meshes)
			if (MAJORITY.includes(mesh.name) && mesh.name !== old) mesh.on('dead', ({ name }) => dead.add(name));
		const ends = MAJORITY.map((name) => cluster.partition('returning', name));
		await cluster.sleep(45_000);
		for (const end of ends) {
			end();
			await cluster.sleep(3_000);
		}
		expect(meshes.map(({ ring }) => ring.size)).toEqual([4, 4, 4, 4]);
		expect([...dead]).toEqual(['returning']);
	});
});
