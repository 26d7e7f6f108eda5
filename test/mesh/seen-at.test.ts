// The answers that set `seenAt` of a member.

import { expect, it } from 'vitest';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';

it.each<[string, boolean, (cluster: TestCluster) => unknown]>([
	['directly', true, () => undefined],
	['through a helper', true, (cluster) => cluster.link('a', 'b', { loss: 1, tcp: false })],
	['over TCP', true, (cluster) => cluster.link('b', ['a', 'c', 'd'], { loss: 1 })],
	['in no way', false, (cluster) => cluster.partition('a', ['b', 'c', 'd'])],
])('seenAt of a member that answers probes %s advances: %s', (_, advances, cause) =>
	runCluster({ seed: 1, onWarning: () => undefined }, async (cluster) => {
		for (const name of ['a', 'b', 'c', 'd']) await cluster.start({ name });
		await cluster.sleep(5_000);
		cause(cluster);
		await cluster.sleep(500);
		const seenAt = (): number => cluster.node('a').member('b')!.seenAt;
		const before = seenAt();
		await cluster.sleep(3_000);
		expect(seenAt() > before).toBe(advances);
	}),
);
