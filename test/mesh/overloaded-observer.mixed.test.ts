// A member that receives more than it reads gets its acks many seconds late, and must not take that for silence.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { casesOfSuite } from '../support/slow.ts';

const OTHERS = ['a', 'b', 'c', 'd', 'e', 'f'];
/** With these seeds, the busy member reads the death in a state transfer, and its socket stays full. */
const SEEDS = casesOfSuite([5, 14]);

it.each(SEEDS)('seed %i: with turns of 3 s, it keeps a member that only the others cannot reach', (seed) =>
	runCluster({ seed }, async (cluster) => {
		const [busy] = await startNodes(cluster, ['busy', 'behind', ...OTHERS], { streams: true });
		await cluster.sleep(8_000);
		const heal = cluster.partition('busy', OTHERS);
		cluster.partition('behind', OTHERS);
		await cluster.sleep(20_000);
		const dead: string[] = [];
		busy.on('dead', ({ name }) => dead.push(name));
		cluster.busy('busy', { turnMs: 3_000 });
		heal();
		await cluster.sleep(50_000);
		expect(dead).not.toContain('behind');
	}),
);
