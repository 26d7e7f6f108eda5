// A full send queue takes about the memory that the node counts for it.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { collectGarbage } from '../support/garbage.ts';
import { startNodes } from '../support/simulated.ts';

function heldBytes(): number {
	// The second collection waits until the first has freed its buffers.
	for (let i = 0; i < 2; i++) collectGarbage();
	const { heapUsed, arrayBuffers } = process.memoryUsage();
	return heapUsed + arrayBuffers;
}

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
