// What a quorum promises for a busy owner and for restarts, and where that ends.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { keyOf, withJobs } from '../support/jobs.ts';
import { startNodes } from '../support/simulated.ts';

const TURN_MS = 1_000;
/** The simulated turns vary by 20 %. */
const TURN_MS_MAX = 1.2 * TURN_MS;

it.each([1, 2, 3, 4])(
	'a busy owner has 2 s from when held() is false, and its signal within a turn (seed %i)',
	(seed) =>
		runCluster({ seed, onWarning() {} }, async (cluster) => {
			const nodes = await startNodes(cluster, ['a', 'b', 'c']);
			const runs: { signal: AbortSignal; held(): boolean; startedAt: number }[] = [];
			for (const mesh of nodes)
				mesh.own(keyOf(nodes[0]), (signal, held) => runs.push({ signal, held, startedAt: cluster.now }), { quorum: 2 });
			const { signal, held } = await cluster.until(() => runs[0]);
			await cluster.sleep(250 * seed);
			cluster.busy('a', { turnMs: TURN_MS });
			cluster.link('a', ['b', 'c'], { loss: 1, tcp: 'reset' });
			await cluster.until(() => !held());
			const expiredAt = cluster.now;
			expect(signal.aborted).toBe(false);
			await cluster.until(() => signal.aborted);
			expect(cluster.now - expiredAt).toBeLessThanOrEqual(TURN_MS_MAX);
			const successor = await cluster.until(() => runs[1]);
			expect(successor.startedAt - expiredAt).toBeGreaterThanOrEqual(2_000);
		}),
);

it('two replicas with a quorum of 2 run a due time late and once if one of them restarts across it', () =>
	withJobs(async ({ cluster }) => {
		const lateMs: number[] = [];
		for (const name of ['a', 'b']) {
			await cluster.start({ name }, (mesh) => {
				mesh.schedule('invoices', 30_000, () => lateMs.push(cluster.now - 30_000), { quorum: 2 });
			});
		}
		await cluster.sleep(29_000 - cluster.now);
		await cluster.node('b').drain();
		await cluster.node('b').leave();
		await cluster.sleep(2_000);
		expect([cluster.now > 30_000, lateMs]).toEqual([true, []]);
		await cluster.restart('b');
		await cluster.sleep(59_000 - cluster.now);
		expect(lateMs).toHaveLength(1);
		expect(lateMs[0]).toBeLessThanOrEqual(10_000);
	}));
