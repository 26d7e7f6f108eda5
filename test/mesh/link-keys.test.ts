// Link keys in whole nodes: what uses the cluster key, rotation under traffic, and a member that missed a rotation.

import { expect, it, onTestFinished, vi } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { Keyring } from '../../src/wire/index.ts';
import { rotateUnderTraffic } from '../support/key-rotation.ts';
import { startNodes } from '../support/simulated.ts';

const [KEY, NEXT_KEY] = [new Uint8Array(16).fill(1), new Uint8Array(32).fill(2)];

async function request(from: Mesh, to: Mesh, count: number): Promise<void> {
	for (let i = 0; i < count; i++) await from.request(to.name, 'echo', i);
}

it('requests on a link do not use the cluster key', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b'], { keys: [KEY] });
		b.handle('echo', ({ bytes }) => bytes);
		await request(a, b, 50);
		const seal = vi.spyOn(Keyring.prototype, 'sealInto');
		onTestFinished(() => seal.mockRestore());
		await request(a, b, 1_000);
		// Probes remain.
		expect(seal.mock.calls.length).toBeGreaterThan(0);
		expect(seal.mock.calls.length).toBeLessThan(200);
	}));

it.each([1, 2, 3])('a rotation under traffic loses nothing and keeps the links open (seed %i)', (seed) =>
	runCluster({ seed, network: { delayMs: 2 * seed } }, async (cluster) => {
		const meshes = await startNodes(cluster, ['a', 'b', 'c'], { keys: [KEY], label: 'blue' });
		await rotateUnderTraffic(meshes, KEY, NEXT_KEY);
	}),
);

it('a member that missed a rotation delivers nothing more on its open link', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b'], { keys: [KEY, NEXT_KEY] });
		let runs = 0;
		b.handle('echo', () => ++runs);
		b.keyring!.use(NEXT_KEY);
		await request(a, b, 50);
		expect(b.status.sizes.links).toBeGreaterThan(0);
		b.keyring!.remove(KEY);
		const failure = request(a, b, 1).catch((error) => error);
		await cluster.until(() => b.status.sizes.links === 0, { timeoutMs: 20 });
		expect(b.status.counters.rejected['cannot-decrypt']).toBeGreaterThan(0);
		expect(await failure).toMatchObject({ code: 'MESH_NO_ANSWER' });
		expect(runs).toBe(50);
	}));
