// Beacons on real sockets: nodes measure the propagation time of gossip.

import { expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

it('beacons reach all nodes and report a plausible propagation time', async () => {
	const options = { beaconIntervalMs: 1_000 };
	const first = await start('a', options);
	const others = await Promise.all(['b', 'c', 'd'].map((name) => start(name, { ...options, seeds: [at(first)] })));
	const meshes = [first, ...others];
	const counted = (mesh: Mesh): number =>
		mesh.status.counters.propagation.classes.reduce((sum, count) => sum + count, 0);
	await until('every node has received three beacons', () => meshes.every((mesh) => counted(mesh) >= 3), 60_000);
	for (const mesh of meshes) {
		const meanMs = mesh.status.counters.propagation.sumMs / counted(mesh);
		// Updates are batched for 5 ms before they are sent. The upper limit allows for a loaded machine.
		expect(meanMs).toBeGreaterThan(1);
		expect(meanMs).toBeLessThan(1_000);
	}
});
