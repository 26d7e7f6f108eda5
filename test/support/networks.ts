// Simulated clusters with distant regions or regular pauses, and how steadily and quickly they detect failures.

import { randomBelow, seededRandom } from '../../src/base/index.ts';
import { pauseRegularly, regionsRule } from '../../src/sim/conditions.ts';
import { CALM, Cluster, type HostOptions, hostName, type SimHost } from '../../src/sim/index.ts';
import type { MeshEvent } from '../../src/swim/index.ts';

export interface Conditions {
	readonly nodes: number;
	/** The round trip between three regions. With regions, 0.5 % of all packets are lost. */
	readonly rttMs?: number;
	readonly pauseMs?: number;
	readonly host?: HostOptions;
}

/** A converged cluster whose members have measured each other. */
export class MeasuredCluster {
	readonly cluster: Cluster;
	readonly hosts: readonly SimHost[];
	/** The events of all hosts since the cluster converged. */
	readonly events: MeshEvent[] = [];

	constructor({ nodes, rttMs, pauseMs, host = {} }: Conditions, seed = 1) {
		const cluster = new Cluster({ seed, host, weather: { ...CALM, loss: rttMs ? 0.005 : 0 } });
		const random = seededRandom(seed);
		if (rttMs) cluster.network.impose(regionsRule(rttMs, random));
		this.cluster = cluster;
		this.hosts = cluster.addAcquainted(Array.from({ length: nodes }, (_, i) => hostName(i)));
		if (pauseMs)
			for (const each of this.hosts) pauseRegularly(cluster, each, pauseMs, random, Number.POSITIVE_INFINITY);
		cluster.run((rttMs ? 10_000 + 400 * nodes : 2_000) + randomBelow(random, 1_000));
		cluster.observe({ event: (_, event) => this.events.push(event) });
	}

	/** How often any view has stopped routing to a member. */
	get failovers(): number {
		return this.events.filter((event) => event.type === 'state' && event.from === 'alive').length;
	}

	/** Kills the first hosts. Returns the times until `route` avoids them, and until they are dead, in every view. */
	crash(count = 1, what: 'process' | 'machine' = 'process'): { readonly avoidedMs: number; readonly deadMs: number } {
		const [victims, others] = [this.hosts.slice(0, count), this.hosts.slice(count)];
		for (const victim of victims) this.cluster.kill(victim, what);
		const until = (holds: (state?: string) => boolean): number =>
			this.cluster.runUntil(
				() => others.every(({ machine }) => victims.every(({ name }) => holds(machine.member(name)?.state))),
				60_000,
			) ?? Number.POSITIVE_INFINITY;
		const avoidedMs = until((state) => state !== 'alive');
		return { avoidedMs, deadMs: avoidedMs + until((state) => state === 'dead') };
	}
}
