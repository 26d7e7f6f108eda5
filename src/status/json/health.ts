// The health of the node itself: score, probes and traffic. Rates are averages since its start.

import { type Counters, type MeshEvent, type RejectedSource, RTT_BOUNDS_MS, totalTraffic } from '../../swim/index.ts';
import type { StatusSource } from '../source.ts';
import { RECENT_MS } from '../why/episode.ts';

/** The health of a node. */
export interface NodeHealth {
	/** Lifeguard's local health score: 0 is best. */
	readonly score: number;
	/** The worst possible score. */
	readonly worst: number;
	/** `Good` for a score of 0, `Fair` for 1 or 2, otherwise `Poor`. */
	readonly word: 'Good' | 'Fair' | 'Poor';
	/** Present if it has stalled in the last 10 minutes, whatever its score is now. */
	readonly overloaded?: true;
	readonly upMs: number;
	readonly stalls: number;
	readonly refutations: number;
	readonly probes: {
		readonly begun: number;
		readonly perS: number;
		/** Round trips of direct acks, estimated from the histogram; null before the first. */
		readonly p50Ms: number | null;
		readonly p99Ms: number | null;
		/** Share of finished probes without an ack. */
		readonly lost: number;
	};
	readonly traffic: {
		readonly sentBytesPerS: number;
		readonly receivedBytesPerS: number;
		readonly sentPacketsPerS: number;
		readonly receivedPacketsPerS: number;
	};
	/** Rejected packets, messages and streams. */
	readonly rejected: number;
	/** Hosts with the most rejected input, highest first. */
	readonly rejectedFrom: readonly RejectedSource[];
	readonly queue: { readonly updates: number; readonly oldestMs: number };
}

/** Maximum length of `rejectedFrom`. */
const WORST_SOURCES = 5;

/** The current health. */
export function nodeHealth(source: StatusSource): NodeHealth {
	const { counters, config, health, self, sizes } = source;
	const upMs = Math.max(0, source.now() - self.changedAt);
	const perS = (count: number): number => (upMs === 0 ? 0 : (count * 1_000) / upMs);
	const ended = sum(Object.values(counters.probeAnswers));
	return {
		score: health,
		worst: config.awarenessMax - 1,
		word: healthWord(health),
		...(recentStalls(source).length > 0 && { overloaded: true }),
		upMs,
		stalls: counters.stalls,
		refutations: counters.refutations,
		probes: {
			begun: counters.probes,
			perS: perS(counters.probes),
			p50Ms: rttQuantile(counters, 0.5),
			p99Ms: rttQuantile(counters, 0.99),
			lost: ended === 0 ? 0 : counters.probeAnswers.none / ended,
		},
		traffic: {
			sentBytesPerS: perS(totalTraffic(counters, 'bytesSent')),
			receivedBytesPerS: perS(totalTraffic(counters, 'bytesReceived')),
			sentPacketsPerS: perS(totalTraffic(counters, 'packetsSent')),
			receivedPacketsPerS: perS(totalTraffic(counters, 'packetsReceived')),
		},
		rejected: sum(Object.values(counters.rejected)),
		rejectedFrom: source.refusedSources(WORST_SOURCES),
		queue: { updates: sizes.updates, oldestMs: source.oldestUpdateMs },
	};
}

/** The stalls for which this node counts as overloaded. */
export function recentStalls(source: StatusSource): Extract<MeshEvent, { type: 'stall' }>[] {
	const since = source.now() - RECENT_MS;
	return source.evidence.own.filter((event) => event.type === 'stall').filter(({ at }) => at >= since);
}

/** Maps a local health score to its label. */
export function healthWord(score: number): NodeHealth['word'] {
	if (score === 0) return 'Good';
	return score <= 2 ? 'Fair' : 'Poor';
}

/**
 * A quantile of the round trips in milliseconds, interpolated within its bucket like Prometheus'
 * `histogram_quantile`. In the last bucket, its lower bound. Null without values.
 */
export function rttQuantile({ rtt }: Pick<Counters, 'rtt'>, share: number): number | null {
	const wanted = share * sum(rtt.classes);
	if (wanted === 0) return null;
	let below = 0;
	for (const [at, count] of rtt.classes.entries()) {
		const low = RTT_BOUNDS_MS[at - 1] ?? 0;
		const high = RTT_BOUNDS_MS[at] ?? low;
		if (below + count >= wanted) return low + ((high - low) * (wanted - below)) / count;
		below += count;
	}
	return null;
}

function sum(counts: Iterable<number>): number {
	let total = 0;
	for (const count of counts) total += count;
	return total;
}
