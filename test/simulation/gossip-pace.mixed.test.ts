// The pace of gossip when more updates wait than fit a packet (X10: batching).

import { describe, expect, it } from 'vitest';
import { Cluster } from '../../src/sim/index.ts';
import { DEFAULTS } from '../../src/swim/index.ts';
import { IS_SLOW_SUITE, slowIt } from '../support/slow.ts';
import { changeTags } from '../support/tag-changes.ts';

const NORMAL_PACKETS_PER_S = (DEFAULTS.gossipNodes * 1_000) / DEFAULTS.gossipIntervalMs;
const MEMBERS = 30;

describe('a backlog of tag changes', () => {
	slowIt('is in all views within one gossip interval at 100 changes a second', () => {
		const { p90Ms } = changeTags({ members: MEMBERS, rate: 100, seconds: 2 });
		expect(p90Ms).toBeLessThan(DEFAULTS.gossipIntervalMs);
	});

	if (IS_SLOW_SUITE) {
		it('is sent at no more than eight times the normal pace, however large it is', () => {
			const { gossipPacketsPerS } = changeTags({ members: MEMBERS, rate: 1_000, seconds: 1 });
			expect(gossipPacketsPerS).toBeGreaterThan(7 * NORMAL_PACKETS_PER_S);
			expect(gossipPacketsPerS).toBeLessThanOrEqual(8 * NORMAL_PACKETS_PER_S);
		});
	}
});

describe('a backlog of state changes', () => {
	it('keeps the normal pace, also after an earlier tag change', () => {
		const cluster = new Cluster({ seed: 1, host: { streams: false } });
		const hosts = cluster.addAcquainted(Array.from({ length: 2 * MEMBERS }, (_, i) => `n${i}`));
		const { machine } = hosts[0]!;
		cluster.ask(hosts[1]!, { type: 'set-tags', tags: { role: 'new' } });
		cluster.run(1_000);
		for (const host of hosts.slice(MEMBERS)) cluster.kill(host, 'machine');
		expect(cluster.runUntil(() => machine.sizes.updates > 3 * DEFAULTS.updatesPerPacket, 5_000)).toBeDefined();
		const before = machine.counters.traffic.gossip.packetsSent;
		cluster.run(1_000);
		expect(machine.sizes.updates).toBeGreaterThan(DEFAULTS.updatesPerPacket);
		expect(machine.counters.traffic.gossip.packetsSent - before).toBeLessThanOrEqual(NORMAL_PACKETS_PER_S);
	});
});
