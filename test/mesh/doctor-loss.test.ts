// The doctor tells packet loss from a small MTU and from a cut, and does not explain a fault by old evidence.

import { expect, it } from 'vitest';
import type { CheckReport } from '../../src/serve/doctor/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { examineSimulated } from '../support/simulated-doctor.ts';

/** The findings of some checks on `a`, in a cluster of three with a fault. */
function findings(only: string[], fault: (cluster: TestCluster) => unknown, seed = 1): Promise<readonly CheckReport[]> {
	return runCluster({ seed, network: { tcp: false } }, async (cluster) => {
		await startNodes(cluster, ['a', 'b', 'c']);
		await fault(cluster);
		return (await examineSimulated(cluster, 'a', { only })).checks;
	});
}

it.each([0.2, 0.4, 0.6])('takes a loss of %d neither for a small MTU nor for a cut', async (loss) => {
	const lose = (cluster: TestCluster): unknown => cluster.link('a', ['b', 'c'], { loss });
	for (let seed = 1; seed <= 10; seed++) {
		for (const { id, result, why } of await findings(['udp-out', 'udp-in', 'mtu'], lose, seed)) {
			if (loss < 0.5 && id !== 'udp-out') expect(result, `${id}, seed ${seed}`).not.toBe('fail');
			if (result !== 'pass') expect(why, `${id}, seed ${seed}`).toMatch(/packet loss|loses most packets/);
		}
	}
});

it('finds a small MTU', async () => {
	const [check] = await findings(['mtu'], (cluster) => cluster.link('a', 'b', { mtuBytes: 1_300 }));
	expect(check?.text).toBe('packets of 1200 bytes arrive, but packets of 1400 bytes do not (to b)');
});

it('does not blame earlier load of this node for the stalls of another member', async () => {
	const [check] = await findings(['timing'], async (cluster) => {
		await cluster.sleep(10_000);
		const end = cluster.busy('a', { turnMs: 300 });
		await cluster.sleep(3_000);
		end();
		for (let i = 0; i < 6; i++) {
			await cluster.sleep(10_000);
			cluster.pause('c');
			await cluster.sleep(2_000);
			cluster.resume('c');
		}
	});
	expect(check?.text).toMatch(/^rtt .* but there were \d+ suspicions/);
});

it('does not blame a label that has been corrected for a later crash', async () => {
	const [check] = await findings(['udp-out'], async (cluster) => {
		await cluster.restart('c', { label: 'other' });
		await cluster.sleep(20_000);
		await cluster.restart('c', { label: undefined });
		await cluster.sleep(5_000);
		cluster.kill('c');
		await cluster.sleep(10_000);
	});
	expect(check?.why).toContain('its process or host is down');
});
