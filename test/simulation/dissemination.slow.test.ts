// Latency and cost of disseminating updates in an idle cluster (SWIM §4.1).

import { describe, expect, it } from 'vitest';
import { Cluster } from '../../src/sim/index.ts';
import { DEFAULTS } from '../../src/swim/index.ts';
import { retransmitLimit } from '../../src/swim/state/broadcast-queue.ts';
import { clusterWith } from '../support/without.ts';
import { LATE_GOSSIP } from '../support/without-list.ts';

const NODES = 100;
const NAMES = Array.from({ length: NODES }, (_, i) => `n${i}`);

interface Spread {
	readonly tookMs: number;
	readonly copies: number;
}

/** Changes a tag on one member at a time. Returns the propagation time and transmission count of each change. */
function spreads(changes: number): Spread[] {
	const cluster = new Cluster({ seed: 1, host: { streams: false } });
	let views = 0;
	cluster.observe({
		event: (_host, event) => {
			if (event.type === 'update') views++;
		},
	});
	const hosts = cluster.addAcquainted(NAMES);
	const copies = (): number =>
		hosts.reduce((sum, { machine: { counters } }) => sum + counters.updatesSent + counters.updatesResent, 0);
	cluster.run(5_000);
	return hosts.slice(0, changes).map((host, i) => {
		const before = copies();
		views = 0;
		cluster.ask(host, { type: 'set-tags', tags: { change: String(i) } });
		const tookMs = cluster.runUntil(() => views === NODES, 10_000);
		if (tookMs === undefined) throw new Error(`${host.name}: ${views} views have its tag`);
		cluster.run(5_000);
		return { tookMs, copies: copies() - before };
	});
}

describe('a tag change in an idle cluster of 100', () => {
	const seen = spreads(20);

	it('reaches every view within half a period in the median, and always within two', () => {
		const times = seen.map(({ tookMs }) => tookMs).sort((a, b) => a - b);
		expect(times[times.length >> 1]!).toBeLessThan(DEFAULTS.protocolPeriodMs / 2);
		expect(times.at(-1)!).toBeLessThan(2 * DEFAULTS.protocolPeriodMs);
	});

	it('stays within the retransmit limit', () => {
		const most = NODES * retransmitLimit(DEFAULTS.retransmitMult, NODES);
		for (const { copies } of seen) expect(copies).toBeLessThanOrEqual(most);
	});
});

describe('two consecutive tag changes in a cluster of three', () => {
	it('both propagate without waiting for the gossip interval', () => {
		const cluster = new Cluster({ seed: 1, host: { streams: false } });
		const [host, ...others] = cluster.addAcquainted(['a', 'b', 'c']);
		cluster.run(5_000);
		for (const change of ['1', '2']) {
			cluster.ask(host!, { type: 'set-tags', tags: { change } });
			const isKnown = (): boolean => others.every(({ machine }) => machine.member('a')?.tags.change === change);
			expect(cluster.runUntil(isKnown, 1_000)).toBeLessThan(DEFAULTS.gossipIntervalMs / 4);
			cluster.run(DEFAULTS.gossipIntervalMs / 4);
		}
	});
});

describe('early retransmissions', () => {
	const CHANGES = 20;
	const WINDOW_MS = 4_000;

	/** Payload bytes that one tag change adds to the cluster's idle traffic. */
	function bytesPerChange(ClusterClass: typeof Cluster): number {
		const cluster = new ClusterClass({ seed: 1, host: { streams: false } });
		let bytes = 0;
		cluster.observe({
			packet: (_from, _to, { length }) => {
				bytes += length;
			},
		});
		const hosts = cluster.addAcquainted(NAMES);
		const during = (durationMs: number): number => {
			const before = bytes;
			cluster.run(durationMs);
			return bytes - before;
		};
		cluster.run(5_000);
		const idle = during(WINDOW_MS);
		let sum = 0;
		for (const [i, host] of hosts.slice(0, CHANGES).entries()) {
			cluster.ask(host, { type: 'set-tags', tags: { change: String(i).padStart(2) } });
			sum += during(WINDOW_MS) - idle;
		}
		return sum / CHANGES;
	}

	it('add at most 2 % of traffic', async () => {
		const [early, without] = [bytesPerChange(Cluster), bytesPerChange(await clusterWith([LATE_GOSSIP]))];
		expect(without).toBeGreaterThan(0);
		expect(early / without).toBeLessThanOrEqual(1.02);
	});
});

describe('several updates in a packet', () => {
	const CHANGES = 20;

	/** Changes a tag on several members at once. Returns the propagation time and the number of gossip packets. */
	function spreadTogether(updatesPerPacket: number): { tookMs: number; packets: number } {
		const cluster = new Cluster({ seed: 31, host: { streams: false, updatesPerPacket } });
		let views = 0;
		cluster.observe({
			event: (_host, event) => {
				if (event.type === 'update') views++;
			},
		});
		const hosts = cluster.addAcquainted(NAMES);
		const gossip = (): number =>
			hosts.reduce((sum, { machine }) => sum + machine.counters.traffic.gossip.packetsSent, 0);
		cluster.run(5_000);
		const before = gossip();
		for (const host of hosts.slice(0, CHANGES)) cluster.ask(host, { type: 'set-tags', tags: { role: 'new' } });
		const tookMs = cluster.runUntil(() => views === CHANGES * NODES, 20_000);
		if (tookMs === undefined) throw new Error(`${views} views have a new tag`);
		// Until the last copy is sent.
		cluster.run(10_000);
		return { tookMs, packets: gossip() - before };
	}

	it('need at most a quarter of the packets and half the time of unbatched updates', () => {
		const [batched, single] = [spreadTogether(DEFAULTS.updatesPerPacket), spreadTogether(1)];
		expect(batched.packets * 4).toBeLessThanOrEqual(single.packets);
		expect(batched.tookMs * 2).toBeLessThanOrEqual(single.tookMs);
	});
});
