// The check `udp-out` tells a filter that drops only its own pings from a real failure.

import { describe, expect, it } from 'vitest';
import { runCluster, type TestCluster } from '../../src/exports/testing.ts';
import { examineSimulated } from '../support/simulated-doctor.ts';

const OPTIONS = { seed: 1, network: { tcp: false }, onWarning: () => undefined };
const REQUEST = { only: ['udp-out'] };

describe.each([3, 30])('among %i members', (size) => {
	const others = Array.from({ length: size - 1 }, (_, i) => `n${i}`);

	async function start(cluster: TestCluster): Promise<void> {
		for (const name of ['a', ...others]) await cluster.start({ name });
		await cluster.sleep(10_000);
	}

	it('lost pings are a failure only if probes are lost too', () =>
		runCluster(OPTIONS, async (cluster) => {
			await start(cluster);
			const { checks } = await examineSimulated(cluster, 'a', REQUEST, { losesPings: true });
			expect(checks).toMatchObject([{ result: 'warn', why: expect.stringContaining('stateless firewall'), try: [] }]);
			cluster.partition('a', others);
			expect((await examineSimulated(cluster, 'a', REQUEST, { losesPings: true })).ok).toBe(false);
		}));

	it('earlier acks do not hide a path that has just been cut', () =>
		runCluster(OPTIONS, async (cluster) => {
			await start(cluster);
			cluster.partition('a', 'n0');
			expect((await examineSimulated(cluster, 'a', { ...REQUEST, peer: 'n0' })).ok).toBe(false);
		}));
});

it('the causes of silence include the key, because a node without seeds sends nothing that could be rejected', () =>
	runCluster(OPTIONS, async (cluster) => {
		for (const name of ['a', 'b']) await cluster.start({ name, keys: [Buffer.alloc(32, 1)], streams: false });
		await cluster.sleep(2_000);
		await cluster.restart('a', { keys: [Buffer.alloc(32, 2)], seeds: [] });
		await cluster.sleep(3_000);
		expect((await examineSimulated(cluster, 'b', REQUEST)).checks[0]?.why).toMatch(/Possible causes: .* key/);
	}));
