// A cut between two groups of a simulated cluster at which firewalls refuse connections, as dead processes' kernels do.

import { Cluster, hostName } from '../../src/sim/index.ts';

export interface RefusingCutOptions {
	readonly seed: number;
	/** Hosts on either side. */
	readonly sides: readonly [number, number];
	readonly lastsMs: number;
}

export interface RefusingCutOutcome {
	/** Members that any view held dead until all had returned. */
	readonly dead: number;
	/** From the end of the cut until every view held all members alive; undefined: not within a minute. */
	readonly returnedMs: number | undefined;
}

/** Nodes have to have connected to each other before, one member a period, or no refusal counts. */
const PERIODS_A_MEMBER = 2;
const PERIOD_MS = 200;
const PATIENCE_MS = 60_000;

/** The same options give the same outcome. */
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
	cluster.run(PERIODS_A_MEMBER * nodes * PERIOD_MS);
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
	return { returnedMs: cluster.runUntil(isWhole, PATIENCE_MS), dead: dead.size };
}
