// Simulates members that change a tag in turn, and measures the delay and the traffic.

import { quantile } from '../../src/base/index.ts';
import { Cluster } from '../../src/sim/index.ts';
import { type Member, totalTraffic } from '../../src/swim/index.ts';

export interface TagChanges {
	readonly members: number;
	/** Changes per second in the whole cluster. */
	readonly rate: number;
	readonly seconds: number;
}

export interface Dissemination {
	/** Time until a change, or a later one of the same member, is in all views. */
	readonly p50Ms: number;
	readonly p90Ms: number;
	/** Rates of the busiest member while tags change. */
	readonly gossipPacketsPerS: number;
	readonly bytesPerS: number;
}

const SETTLE_MS = 3_000;
const TIMEOUT_MS = 60_000;

const changeOf = ({ tags }: Member): number => Number(tags.change ?? -1);

/** The result is deterministic. @throws {Error} if a change does not reach all views. */
export function changeTags({ members, rate, seconds }: TagChanges): Dissemination {
	const cluster = new Cluster({ seed: 1, host: { streams: false } });
	const hosts = cluster.addAcquainted(Array.from({ length: members }, (_, i) => `api-7d9f8c6b5-${i}`));
	const changes: { readonly at: number; views: number }[] = [];
	const delays: number[] = [];
	cluster.observe({
		event: (_host, event) => {
			if (event.type !== 'update') return;
			for (let i = changeOf(event.member); i > changeOf(event.previous); i -= members) {
				const change = changes[i]!;
				if (++change.views === members) delays.push(cluster.now - change.at);
			}
		},
	});
	cluster.run(SETTLE_MS);
	const counters = hosts.map(({ machine }) => machine.counters);
	const before = structuredClone(counters);
	for (let i = 0; i < rate * seconds; i++) {
		changes.push({ at: cluster.now, views: 0 });
		cluster.ask(hosts[i % members]!, { type: 'set-tags', tags: { change: `${i}` } });
		cluster.run(1_000 / rate);
	}
	const highest = (count: (of: (typeof counters)[number]) => number): number =>
		Math.max(...counters.map((each, i) => count(each) - count(before[i]!))) / seconds;
	const gossipPacketsPerS = highest(({ traffic }) => traffic.gossip.packetsSent);
	const bytesPerS = highest((each) => totalTraffic(each, 'bytesSent'));
	if (cluster.runUntil(() => delays.length === changes.length, TIMEOUT_MS) === undefined)
		throw new Error(`${delays.length} of ${changes.length} changes are in all views`);
	delays.sort((a, b) => a - b);
	return { p50Ms: quantile(delays, 0.5)!, p90Ms: quantile(delays, 0.9)!, gossipPacketsPerS, bytesPerS };
}
