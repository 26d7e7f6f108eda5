// A member that receives more than it reads must still learn of a death that it has missed.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { casesOfSuite } from '../support/slow.ts';

const OTHERS = ['lost', 'a', 'b', 'c', 'd', 'e'];
/** With these seeds, the socket of the busy member stays full for minutes. */
const SEEDS = casesOfSuite([9, 11, 15]);

it.each(SEEDS)('seed %i: with turns of 1 s, it drops a host that was lost during a partition', (seed) =>
	runCluster({ seed }, async (cluster) => {
		const [busy] = await startNodes(cluster, ['busy', ...OTHERS], { streams: false });
		await cluster.sleep(8_000);
		const heal = cluster.partition('busy', OTHERS);
		cluster.vanish('lost');
		await cluster.sleep(14_000);
		cluster.busy('busy', { turnMs: 1_000 });
		heal();
		expect(busy.ring.has('lost')).toBe(true);
		await cluster.sleep(30_000);
		expect(busy.ring.has('lost')).toBe(false);
	}),
);
