// Builds the RTT and traffic chart data from the node's per-second samples.

import { wholeSecond } from '../../src/base/index.ts';
import { type LiveBytes, type LiveChange, type LiveSecond, MARKS, markRttMs } from '../../src/status/index.ts';
import type { HeatBucket, TrafficData, TrafficPoint } from '../draw/index.ts';

const DECADES = 3;
const ROWS_A_DECADE = 5;

/** Five bins per decade from 0.1 to 100 ms. Outliers count in the first or last bin. */
export const HEAT_EDGES: readonly number[] = Array.from(
	{ length: DECADES * ROWS_A_DECADE + 1 },
	(_, at) => 0.1 * 10 ** (at / ROWS_A_DECADE),
);

const buckets = new WeakMap<LiveSecond, HeatBucket>();

/** Returns the RTT histogram of one second. Cached, because samples are immutable. */
export function heatBucket(second: LiveSecond): HeatBucket {
	const known = buckets.get(second);
	if (known) return known;
	const counts = new Uint16Array(HEAT_EDGES.length - 1);
	let unanswered = 0;
	for (const mark of second.probes) {
		const rttMs = markRttMs(mark);
		if (rttMs !== null) counts[rowOf(rttMs)]!++;
		else if (mark === MARKS.none) unanswered++;
	}
	const bucket = { at: second.at, counts, unanswered };
	buckets.set(second, bucket);
	return bucket;
}

function rowOf(rttMs: number): number {
	const row = Math.floor(Math.log10(rttMs / 0.1) * ROWS_A_DECADE);
	return Math.min(HEAT_EDGES.length - 2, Math.max(0, row));
}

/** How long the node retains per-second probe and traffic samples. */
const SECONDS_MS = 600_000;
const SHORTEST_MS = 10_000;

/** The length of the default time axis. It grows with the node's uptime, so that a new node's charts are not blank. */
export function recentMs(startedAt: number, second: number): number {
	return Math.min(SECONDS_MS, Math.max(SHORTEST_MS, second - wholeSecond(startedAt)));
}

export function secondsIn(seconds: readonly LiveSecond[], from: number, to: number): readonly LiveSecond[] {
	return seconds.filter(({ at }) => at >= from && at < to);
}

/** Probes of a failed member end up to this long before its suspicion arrives, and after its death. */
const FAILURE_MARGIN_MS = 2_000;

/**
 * The share of probes that running members did not answer; undefined without any. Seconds in which a member was failing
 * are excluded, and so are those of a suspicion until it is refuted.
 */
export function probeLoss(seconds: readonly LiveSecond[], changes: readonly LiveChange[]): number | undefined {
	const suspectedAt = new Map<string, number>();
	const failures: [from: number, until: number][] = [];
	for (const [, at, id, from, to] of changes) {
		const wasLive = from === 'alive' || from === 'suspect';
		if (wasLive && (to === 'dead' || to === 'left')) failures.push([suspectedAt.get(id) ?? at, at]);
		if (to === 'suspect') suspectedAt.set(id, suspectedAt.get(id) ?? at);
		else suspectedAt.delete(id);
	}
	for (const at of suspectedAt.values()) failures.push([at, Number.POSITIVE_INFINITY]);
	failures.sort(([a], [b]) => a - b);
	let marks = '';
	let next = 0;
	for (const { at, probes } of seconds) {
		while (next < failures.length && failures[next]![1] + FAILURE_MARGIN_MS < at) next++;
		if (next === failures.length || at < failures[next]![0] - FAILURE_MARGIN_MS) marks += probes;
	}
	return marks === '' ? undefined : (marks.split(MARKS.none).length - 1) / marks.length;
}

/** Window of the moving average in seconds, which smooths the spikes of single packets. */
const SMOOTH = 5;

export function trafficOf(seconds: readonly LiveSecond[]): Omit<TrafficData, 'span'> {
	const points: TrafficPoint[] = seconds.map(({ at }, last) => {
		const around = seconds.slice(Math.max(0, last - SMOOTH + 1), last + 1);
		return { at, out: mean(around, ({ sent }) => sum(sent)), in: mean(around, ({ received }) => sum(received)) };
	});
	const latest = seconds.slice(-SMOOTH);
	const kinds = [0, 1, 2, 3].map((kind) => seconds.reduce((total, { sent }) => total + sent[kind]!, 0));
	const all = kinds.reduce((total, bytes) => total + bytes, 0);
	const [probes = 0, gossip = 0, sync = 0, broadcasts = 0] = kinds.map((bytes) => (all === 0 ? 0 : bytes / all));
	return {
		points,
		packetsOut: mean(latest, ({ packets }) => packets[0]),
		packetsIn: mean(latest, ({ packets }) => packets[1]),
		kinds: { probes, gossip, sync, broadcasts },
	};
}

function sum(bytes: LiveBytes): number {
	return bytes[0] + bytes[1] + bytes[2] + bytes[3];
}

function mean(seconds: readonly LiveSecond[], value: (second: LiveSecond) => number): number {
	return seconds.length === 0 ? 0 : seconds.reduce((total, second) => total + value(second), 0) / seconds.length;
}
