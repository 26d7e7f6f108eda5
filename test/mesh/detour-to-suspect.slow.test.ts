// In a large cluster, a suspicion does not delay the search for a detour.
import { expect, it, onTestFinished, vi } from 'vitest';
import { Detours } from '../../src/mesh/channels/detours.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';

const NAMES = Array.from({ length: 60 }, (_, i) => `n${i}`);

async function startAll(cluster: TestCluster) {
	for (const name of NAMES)
		await cluster.start({ name, seeds: ['n0'], streams: false }, (mesh) => void mesh.handle('name', () => name));
	await cluster.sleep(5_000);
	return cluster.node('n1');
}

it('a member that has missed a roll call because of a cut path gets a detour as soon as any other', () =>
	runCluster({ seed: 1, onWarning: () => undefined }, async (cluster) => {
		const sender = await startAll(cluster);
		cluster.link('n1', 'n59', { loss: 1 });
		for (const name of NAMES.slice(2, 22)) cluster.vanish(name);
		await cluster.sleep(2_500);
		expect(sender.member('n59')?.state).toBe('suspect');
		expect((await sender.request('n59', 'name', '', { timeoutMs: 700 })).text()).toBe('n59');
	}));

it('the search for a detour to a suspect begins as soon as any other', () =>
	runCluster({ seed: 1, onWarning: () => undefined }, async (cluster) => {
		const sender = await startAll(cluster);
		cluster.pause('n59');
		await cluster.sleep(1_500);
		const search = vi.spyOn(Detours.prototype, 'noteTimeout');
		onTestFinished(() => search.mockRestore());
		await expect(sender.request('n59', 'name', '', { timeoutMs: 700 })).rejects.toThrow('in time');
		expect(search.mock.calls).toEqual([['n59']]);
	}));
