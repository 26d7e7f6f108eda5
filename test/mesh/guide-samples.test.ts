// Runs the samples of docs/guide for seeds, listeners and readiness, and checks what the pages say about them.

import { expect, it, vi } from 'vitest';
import type { Mesh, MeshOptions } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { runSample } from '../support/samples.ts';
import { converged, startNodes } from '../support/simulated.ts';

it('processes with the same two seeds form a cluster, although the seeds start last', () =>
	runCluster({}, async (cluster) => {
		for (const name of ['web', 'mesh-2.example.org', 'mesh-1.example.org']) {
			const createMesh = (options: MeshOptions) => cluster.start({ ...options, name });
			const mesh = await runSample<Mesh>('docs/guide/discovery.md', 'seeds:', { createMesh }, 'mesh');
			await mesh.ready();
		}
		await converged(cluster);
		expect(cluster.node('web').members).toHaveLength(3);
	}));

it('the listeners report a join, new tags and a death, but no join of an earlier member', () =>
	runCluster({}, async (cluster) => {
		const [mesh] = await startNodes(cluster, ['api', 'early']);
		const log = vi.fn();
		await runSample('docs/guide/events.md', "mesh.on('update'", { mesh, console: { log } });
		const worker = await cluster.start({ name: 'worker', tags: { role: 'standby' } });
		await converged(cluster);
		await worker.setTags({ ...worker.self.tags, role: 'active' });
		await cluster.until(() => mesh.member('worker')?.tags.role === 'active');
		cluster.vanish('worker');
		await cluster.until(() => mesh.member('worker')?.state === 'dead');
		expect(log.mock.calls.flat()).toEqual([
			'api is here',
			'early is here',
			'worker has joined as standby',
			'worker is now active',
			expect.stringMatching(/^worker is dead \([a-z-]+\)$/),
		]);
	}));

it.each([
	[3, 'ready'],
	[2, 'rejected'],
])('with %i members, the wait for three ends as %s', (size, outcome) =>
	runCluster({}, async (cluster) => {
		const [mesh] = await startNodes(cluster, ['a', 'b', 'c'].slice(0, size));
		const timeout = (ms: number): AbortSignal => {
			const controller = new AbortController();
			void cluster.sleep(ms).then(() => controller.abort());
			return controller.signal;
		};
		const waited = runSample('docs/guide/lifecycle.md', 'members: 3', { mesh, AbortSignal: { timeout } });
		expect(await waited.then(() => 'ready').catch(() => 'rejected')).toBe(outcome);
	}),
);

it('a newer process with an alias takes a name in all views, and the older one takes it back', () =>
	runCluster({}, async (cluster) => {
		const [api, old] = await startNodes(cluster, ['api', 'worker']);
		await cluster.sleep(5_000);
		const newer = await cluster.start({ name: 'worker', alias: 'new-worker' });
		await cluster.until(() => !old.readiness.ready && api.member('worker')?.address.host === newer.address.host);
		cluster.kill('new-worker');
		expect(await cluster.until(() => old.readiness.ready)).toBe(true);
	}));
