// Tells a slow member from a slow network, so that the doctor and `why` propose timeouts only for the network.

import { median } from '../../base/index.ts';
import { type Instant, isLive } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';

/** A round trip that exceeds this many medians says more about its member than about the network. */
const MEDIANS = 2;

/** The longest round trip that the network explains, given the round trips to the members; 0 without any. */
export function networkLimitMs(rttsMs: readonly number[]): number {
	return MEDIANS * (median(rttsMs) ?? 0);
}

/**
 * The last round trip to each live member, by name, unless it began before `since`. That is normally the last stall of
 * this node: a stall lengthens round trips, and a large cluster needs minutes to measure them all again.
 */
export function lastRoundTrips(source: StatusSource, since: Instant = lastStallAt(source)): Map<string, number> {
	const trips = new Map<string, number>();
	for (const { name, seenAt } of source.members.filter(isLive)) {
		const tripMs = source.rttMs(name);
		if (tripMs !== undefined && seenAt - tripMs >= since) trips.set(name, tripMs);
	}
	return trips;
}

function lastStallAt({ evidence }: StatusSource): Instant {
	return evidence.own.findLast(({ type }) => type === 'stall')?.at ?? Number.NEGATIVE_INFINITY;
}
