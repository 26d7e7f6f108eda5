// Simulates a partition whose firewall refuses TCP connections, which makes the other side look crashed.

import { Cluster, hostName } from '../../src/sim/index.ts';

export interface RefusingCutOptions {
	readonly seed: number;
	/** Hosts on either side. */
	readonly sides: readonly [number, number];
	readonly lastsMs: number;
}

export interface RefusingCutOutcome {
	/** Number of members that were declared dead in any view. */
	readonly dead: number;
	/** Time from healing until all members were alive in every view; undefined after a minute. */
	readonly returnedMs: number | undefined;
}

/** A refusal only counts after a successful connection, and nodes connect to one member per period. */
const PERIODS_PER_MEMBER = 2;
const PERIOD_MS = 200;
const TIMEOUT_MS = 60_000;

/** Runs the scenario. The outcome is deterministic. */
export function refusingCut({ seed, sides, lastsMs }: RefusingCutOptions): RefusingCutOutcome {
	const cluster = new Cluster({ seed });
	const nodes = sides[0] + sides[1];
	const hosts = cluster.addAcquainted(Array.from({ length: nodes }, (_, i) => hostName(i)));
	const first = new Set(hosts.slice(0, sides[0]));
	const dead = new Set<string>();
	cluster.observe({
		event: (_host, event) => {
			if (event.type === 'state' && event.to === 'dead') dead.add(event.member.name);
		},
	});
	for (const one of hosts) cluster.discover(one, hosts.slice(0, 3));
	cluster.run(PERIODS_PER_MEMBER * nodes * PERIOD_MS);
	const heal = cluster.network.impose({
		applies: (from, to) => first.has(from) !== first.has(to),
		packetLoss: 1,
		streams: false,
		refuses: true,
	});
	cluster.run(lastsMs);
	heal();
	const isWhole = (): boolean =>
		hosts.every(({ machine }) => machine.members().filter(({ state }) => state === 'alive').length === nodes);
	return { returnedMs: cluster.runUntil(isWhole, TIMEOUT_MS), dead: dead.size };
}
