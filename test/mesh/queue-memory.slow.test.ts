// A full send queue takes about the memory that the node counts for it.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { heldBytes } from '../support/garbage.ts';
import { startNodes } from '../support/simulated.ts';

it('counts the memory of tiny messages that nobody awaits', () =>
	runCluster({ onWarning: () => undefined }, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'b']);
		cluster.pause('b');
		const before = heldBytes();
		for (let key = 0; key < 50_000; key++) void a.publish('evict', key);
		await cluster.sleep(10);
		const ratio = (heldBytes() - before) / a.status.sizes.queuedBytes!;
		expect(a.status.sizes.queuedMessages).toBe(50_000);
		expect(ratio).toBeLessThan(1.4);
	}));
