// Replacing the seeds of a running node, as a reload of the agent does.

import { expect, it } from 'vitest';
import { replaceSeeds } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';

it('contacts a new seed when it starts, and no longer a removed one', () =>
	runCluster({ seed: 1 }, async (cluster) => {
		const [removed, added] = ['10.9.0.1', '10.9.0.2'];
		const a = await cluster.start({ name: 'a', seeds: [removed] });
		await expect(a.join([removed])).rejects.toMatchObject({ code: 'MESH_JOIN_FAILED' });
		replaceSeeds(a, [added]);
		await cluster.sleep(10_000);
		await cluster.start({ name: 'removed', ip: removed, seeds: [] });
		await cluster.start({ name: 'added', ip: added, seeds: [] });
		await cluster.sleep(90_000);
		expect(a.members.map(({ name }) => name).sort()).toEqual(['a', 'added']);
	}));
