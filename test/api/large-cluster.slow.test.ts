// Messages in a cluster with more members than a node keeps links.

import { expect, it } from 'vitest';
import { CHANNEL_LIMITS } from '../../src/mesh/channels/limits.ts';
import { runCluster } from '../../src/testing/index.ts';

it(
	'200 members receive all messages within the link limit, and every probe is answered directly',
	() =>
		runCluster({}, async (cluster) => {
			for (let i = 0; i < 200; i++) await cluster.start({ name: `n${i}`, seeds: ['n0'] });
			const { nodes } = cluster;
			while (nodes.some(({ ring }) => ring.size < 200)) await cluster.sleep(500);
			const data = new Uint8Array(4_096);
			let links = 0;
			for (let round = 0; round < 5; round++) {
				const published = Promise.all(nodes.slice(0, 3).map((mesh) => mesh.publish('t', data)));
				const sent = Promise.all(nodes.map((mesh) => mesh.send('n9', 't', data)));
				expect(await published).toEqual(Array(3).fill({ told: 199, of: 199 }));
				expect(await sent).toEqual(Array(200).fill({ told: 1, of: 1 }));
				links = Math.max(links, ...nodes.map(({ status }) => status.sizes.links ?? 0));
				await cluster.sleep(600 * round);
			}
			expect(links).toBe(CHANNEL_LIMITS.links);
			for (const { status } of nodes)
				expect(status.counters.probeAnswers).toMatchObject({ late: 0, helper: 0, stream: 0, none: 0 });
		}),
	300_000,
);
