// Packet loss causes no false deaths in large clusters, even with memberlist's short suspicion timeouts.

import { describe, expect, it } from 'vitest';
import { Cluster } from '../../src/sim/index.ts';
import { casesOfSuite } from '../support/slow.ts';

/** The healthy members that any node declares dead during `durationMs` of packet loss. */
function deaths(nodes: number, loss: number, streams: boolean, durationMs: number): string[] {
	const cluster = new Cluster({ seed: 1, host: { streams, suspicionTimeoutMs: 'auto' } });
	const dead: string[] = [];
	cluster.observe({
		event: (host, event) => {
			if (event.type === 'state' && event.to === 'dead') dead.push(`${event.member.name} at ${host.name}`);
		},
	});
	cluster.addAcquainted(Array.from({ length: nodes }, (_, i) => `n${i}`));
	cluster.run(5_000);
	// Streams are unaffected, because TCP retransmits.
	cluster.network.impose({ applies: () => true, packetLoss: loss, streams: true });
	cluster.run(durationMs);
	return dead;
}

describe('a healthy cluster that loses packets', () => {
	it.each(
		casesOfSuite([
			[100, 5, false, 20],
			[100, 5, true, 10],
			[100, 20, false, 20],
			[100, 20, true, 10],
			[200, 5, false, 10],
			[200, 20, false, 10],
			[200, 20, true, 5],
		]),
	)('has no false death with %i nodes and %i % loss (streams: %s) in %i s', (nodes, percent, streams, seconds) => {
		expect(deaths(nodes, percent / 100, streams, seconds * 1_000)).toEqual([]);
	});
});
