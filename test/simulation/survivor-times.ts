// Measures how long the survivors of a loss of hosts need, with the bounds of docs/internals/guarantees.md.

import { Cluster, type SimHost } from '../../src/sim/index.ts';

export type Prelude = (cluster: Cluster, failed: readonly SimHost[]) => void;

export interface SurvivorTimes {
	/** From the failure until every view has all those members as suspect or dead. */
	readonly avoidedMs: number;
	/** From the failure until they are dead in every view. */
	readonly deadMs: number;
}

/** `prelude` runs just before the failure, and gets the hosts that will fail. */
export function survivorTimes(size: number, survivors: number, seed: number, prelude?: Prelude): SurvivorTimes {
	const cluster = new Cluster({ seed });
	const hosts = cluster.addAcquainted(Array.from({ length: size }, (_, i) => `n${i}-${seed}`));
	// The failure comes at another point of the probe order with each seed.
	cluster.run(3_000 + ((37 * seed) % 2_000));
	const failed = hosts.slice(survivors);
	prelude?.(cluster, failed);
	const failedAt = cluster.now;
	let [avoidedMs, live] = [0, survivors * failed.length];
	for (const host of failed) if (host.up) cluster.kill(host, 'machine');
	cluster.observe({
		event(_, event) {
			if (event.type !== 'state') return;
			if (event.from === 'alive') avoidedMs = cluster.now - failedAt;
			live += Number(event.from === 'dead') - Number(event.to === 'dead');
		},
	});
	cluster.runUntil(() => live === 0, 200_000);
	return { avoidedMs, deadMs: cluster.now - failedAt };
}

export function boundsOf(size: number, survivors: number): SurvivorTimes {
	return { avoidedMs: 2_500, deadMs: deadWithinMs(size, survivors) };
}

function deadWithinMs(size: number, survivors: number): number {
	if (3 * survivors >= size) return 20_000;
	return survivors > 1 ? 17_000 : 33_000 + 1_600 * size;
}
