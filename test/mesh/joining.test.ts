// Joining and rejoining: restarts, late seeds, labels and stored addresses.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { at, log, names, states } from '../support/mesh-views.ts';
import { converged, startNodes } from '../support/simulated.ts';

it.each([
	['at the same address, after its death', 'close', {}],
	['at a new address, after its death', 'close', { newAddress: true }],
	['without seeds, because the survivor reconnects', 'close', { seeds: [] }],
	['after a leave', 'leave', {}],
] as const)('a member that restarts is readmitted %s', (_, end, changes) =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		await b[end]();
		await converged(cluster);
		const events = log(a);
		const again = await cluster.restart('b', changes);
		await converged(cluster);
		expect(states(events, 'b')).toEqual([end === 'leave' ? 'left>alive' : 'dead>alive']);
		expect(a.member('b')?.address).toEqual(again.address);
	}),
);

it('a node joins over UDP although its five seeds start 4 s after it', () =>
	runCluster({}, async (cluster) => {
		const seeds = [1, 2, 3, 4, 5].map((n) => `10.0.1.${n}`);
		const early = await cluster.start({ name: 'early', streams: false, seeds });
		await cluster.sleep(4_000);
		expect(early.members).toHaveLength(1);
		for (const ip of seeds) await cluster.start({ name: ip, ip, streams: false, seeds: seeds.slice(0, 1) });
		await converged(cluster);
	}));

it('join() fails when the labels differ', () =>
	runCluster({}, async (cluster) => {
		const a = await cluster.start({ name: 'a', label: 'blue' });
		const b = await cluster.start({ name: 'b', label: 'green' });
		await expect(b.join([at(a)])).rejects.toMatchObject({ code: 'MESH_JOIN_FAILED' });
		expect([names(a), names(b)]).toEqual(['a', 'b']);
	}));

it('a restarted node does not join an unrelated node at a saved address', () =>
	runCluster({}, async (cluster) => {
		const a = await cluster.start({ name: 'a', stateDir: 'state' });
		const b = await cluster.start({ name: 'b' });
		await converged(cluster);
		await Promise.all([a.close(), b.close()]);
		const unrelated = await cluster.start({ name: 'unrelated', ip: b.address.host });
		const again = await cluster.restart('a', { seeds: [] });
		await again.ready();
		expect([again.members, unrelated.members].map((members) => members.length)).toEqual([1, 1]);
		expect(unrelated.status.counters.rejected['not-for-us']).toBeGreaterThan(0);
	}));
