// Runs the sample of an EventDelegate from docs/guide/events.md, and checks what the page says about it.

import { expect, it, vi } from 'vitest';
import type { Mesh, MeshOptions } from '../../src/mesh/index.ts';
import { createHashRing, type HashRing, weightOf } from '../../src/ring/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { runSample } from '../support/samples.ts';

function startSample(cluster: TestCluster, log = vi.fn()): Promise<{ mesh: Mesh; ring: HashRing }> {
	const createMesh = ({ events }: MeshOptions) => cluster.start({ name: 'a', streams: false, events });
	const scope = { createMesh, createHashRing, weightOf, console: { log } };
	return runSample('docs/guide/events.md', 'notifyJoin', scope, '{ mesh, ring }');
}

it('its ring equals mesh.ring while members drain, leave, die and are displaced', () =>
	runCluster({}, async (cluster) => {
		const { mesh, ring } = await startSample(cluster);
		const changes = [
			() => cluster.start({ name: 'b', streams: false, weight: 3 }),
			() => cluster.start({ name: 'c', streams: false }),
			() => cluster.start({ name: 'a', streams: false, alias: 'rival' }),
			() => cluster.kill('rival'),
			() => cluster.node('b').drain(),
			() => cluster.node('b').leave(),
			() => cluster.kill('c'),
			() => mesh.leave(),
		];
		for (const change of changes) {
			const before = ring.fingerprint;
			await change();
			await cluster.sleep(15_000);
			expect(ring.shares(), `${change}`).toEqual(mesh.ring.shares());
			expect(ring.fingerprint, `${change}`).not.toBe(before);
		}
	}));

it('reports a restart that changes no ring', () =>
	runCluster({}, async (cluster) => {
		const [log, rebalance] = [vi.fn(), vi.fn()];
		const { mesh } = await startSample(cluster, log);
		await cluster.start({ name: 'b', streams: false });
		await cluster.sleep(5_000);
		mesh.on('rebalance', rebalance);
		await cluster.restart('b');
		await cluster.sleep(5_000);
		expect(log.mock.calls).toEqual([['b needs its data again']]);
		expect(rebalance).not.toHaveBeenCalled();
	}));

it('only the call for the node itself comes before createMesh resolves', () =>
	runCluster({}, async (cluster) => {
		const joined: string[] = [];
		await cluster.start({ name: 'a' });
		await cluster.start({ name: 'b', events: { notifyJoin: ({ name }) => joined.push(name) } });
		expect(joined).toEqual(['b']);
	}));
