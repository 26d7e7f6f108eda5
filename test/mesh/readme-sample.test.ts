// Runs the opening sample of the README.

import { expect, it, vi } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { runSample } from '../support/samples.ts';

it('it joins, routes a key and reports a death', () =>
	runCluster({}, async (cluster) => {
		const other = await cluster.start({ name: 'a' });
		const log = vi.fn();
		const scope = { createMesh: () => cluster.start({ name: 'b' }), seeds: [], console: { log } };
		const mesh = await runSample<Mesh>('README.md', '// who is alive', scope, 'mesh');
		await cluster.sleep(1_000);
		expect(mesh.members.map(({ name }) => name)).toEqual(['a', 'b']);
		expect(mesh.route('user:42')[0]!.name).toBe(other.route('user:42')[0]!.name);
		cluster.kill('a');
		await cluster.sleep(30_000);
		expect(log.mock.calls).toEqual([['a']]);
	}));
