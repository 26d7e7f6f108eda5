// A bridge with a smaller MTU than its hosts, which drops long packets without an ICMP error.

import { afterAll, expect, it } from 'vitest';
import { Cluster, fingerprintOf } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';
import { run } from './support/namespaces.ts';

describeInNamespaces('agents without TCP behind an MTU of 1,280', () => {
	let cluster: Cluster;
	afterAll(() => cluster?.close());

	it('transfer their state in short packets', async () => {
		cluster = await Cluster.start({ hosts: 3, agents: 1, env: { LONGBOW_GOSSIP_STREAMS: 'false' } });
		const { hub, hosts } = cluster.network;
		for (const { port } of hosts) await run('ip', ['-n', hub, 'link', 'set', port, 'mtu', '1280']);
		await cluster.startAgent(1);
		await cluster.isWhole();
		await cluster.startAgent(2);
		await cluster.isWhole();
		expect(await cluster.agree()).toBe(fingerprintOf(['a1', 'a2', 'a3']));
	});
});
