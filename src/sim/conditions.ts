// Lasting conditions of a simulated cluster: distant regions and regular pauses.

import { type Random, utf8, xxHash32 } from '../base/index.ts';
import type { Cluster } from './cluster.ts';
import type { SimHost } from './host.ts';
import type { LinkRule } from './network.ts';
import type { SimTime } from './time-queue.ts';

const REGIONS = 3;
/** The largest extra delay between regions, as a share of the delay. */
export const REGION_JITTER = 0.2;
/** A host runs for 2 to 16 times the length of a pause, so it is paused for a tenth of the time. */
const RUNS_FOR = { min: 2, max: 16 } as const;

/** Delays traffic between regions. Numbered hosts are assigned in turn: `n0` and `n3` share a region. */
export function regionsRule(rttMs: number, random: Random): LinkRule {
	const regions = new Map<string, number>();
	const regionOf = ({ name }: SimHost): number => {
		if (!regions.has(name)) regions.set(name, Number(/\d+$/.exec(name)?.[0] ?? xxHash32(utf8(name))) % REGIONS);
		return regions.get(name)!;
	};
	return {
		applies: (from, to) => regionOf(from) !== regionOf(to),
		packetLoss: 0,
		streams: true,
		get delayMs(): number {
			return (rttMs / 2) * between(random, 1, 1 + REGION_JITTER);
		},
	};
}

/** Pauses a host at random intervals, like a blocked event loop. No pause ends after `until`. */
export function pauseRegularly(cluster: Cluster, host: SimHost, pauseMs: number, random: Random, until: SimTime): void {
	const schedule = (runsFrom: SimTime): void => {
		const at = runsFrom + pauseMs * between(random, RUNS_FOR.min, RUNS_FOR.max);
		if (at + pauseMs > until || !host.up) return;
		cluster.time.at(at, () => {
			cluster.stall(host, pauseMs);
			schedule(at + pauseMs);
		});
	};
	schedule(cluster.now);
}

function between(random: Random, low: number, high: number): number {
	return low + (high - low) * (random.uint32() / 0x1_0000_0000);
}
