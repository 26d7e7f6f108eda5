// Measures how long the survivors of a loss of hosts need, with the bounds of docs/failure-detection.md.

import { Cluster } from '../../src/sim/index.ts';

export interface SurvivorTimes {
	/** From the failure until every view has all those members as suspect or dead. */
	readonly avoidedMs: number;
	/** From the failure until they are dead in every view. */
	readonly deadMs: number;
}

export function survivorTimes(size: number, survivors: number, seed: number): SurvivorTimes {
	const cluster = new Cluster({ seed });
	const hosts = cluster.addAcquainted(Array.from({ length: size }, (_, i) => `n${i}-${seed}`));
	// The failure comes at another point of the probe order with each seed.
	cluster.run(3_000 + ((37 * seed) % 2_000));
	const failed = hosts.slice(survivors);
	const failedAt = cluster.now;
	let [avoidedMs, live] = [0, survivors * failed.length];
	for (const host of failed) cluster.kill(host, 'machine');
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

/** In a cluster of up to six members, the time to the death counts from the last suspicion. */
export function boundsOf(size: number, survivors: number, suspectedMs: number): SurvivorTimes {
	const isAlone = survivors === 1;
	if (size <= 6) {
		const timeoutMs = isAlone && size > 3 ? 30_000 : 10_000;
		return { avoidedMs: isAlone ? 15_000 : 10_000, deadMs: Math.ceil(suspectedMs) + timeoutMs + 1 };
	}
	if (isAlone) return { avoidedMs: 3_000, deadMs: 30_000 + 1_600 * size + 3_000 };
	return { avoidedMs: 3_000, deadMs: 3 * survivors < size ? 17_000 : 20_000 };
}
