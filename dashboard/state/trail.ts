// The recent rates of topics and members. The page collects them, so that a node without a viewer keeps no history.

import type { LiveSnapshot, LiveTopicActivity, LiveTopics, LiveTraffic } from '../../src/status/index.ts';

/** Oldest first. */
export type Trail = readonly {
	readonly at: number;
	readonly topics: LiveTopics;
	readonly members: readonly LiveTraffic[];
}[];
/** The samples of one topic, or of all together. Oldest first. */
export type Series = readonly (LiveTopicActivity & { readonly at: number })[];

export const TRAIL_MS = 300_000;
/** Figures are averages over this time, because those of one second jump too much to be read. */
export const AVERAGE_MS = 10_000;
const SAMPLE_MS = 1_000;
/** The node does not send a sample that equals the previous one. */
const REPEAT_MS = 1_500;
/** A line across a longer time would show values that were never measured. */
const GAP_MS = 4_000;

export function extended(trail: Trail, { at, service }: LiveSnapshot): Trail {
	const topics = service?.topics;
	const last = trail.at(-1);
	if (!topics || (last?.topics === topics && at - last.at < REPEAT_MS)) return trail;
	const members = service.messages?.rows ?? [];
	return [...trail.filter((each) => at - each.at <= TRAIL_MS), { at, topics, members }];
}

/** The samples of a topic, or by default of all topics together. A topic has samples only while it is among the busiest. */
export function seriesOf(trail: Trail, since: number, topic?: string): Series {
	return trail.flatMap(({ at, topics }) => {
		if (at < since) return [];
		const activity = topic === undefined ? topics.all : topics.rows.find((row) => row.topic === topic);
		return activity ? [{ ...activity, at }] : [];
	});
}

/** The average rate to or from a member, over the same time as the other figures. */
export function memberRate(trail: Trail, now: number, name: string, field: 'sentPerS' | 'receivedPerS'): number | null {
	const recent = trail.filter(({ at }) => at >= now - AVERAGE_MS);
	return meanOf(recent, ({ members }) => members.find(({ member }) => member === name)?.[field] ?? null);
}

/** The total of lost messages for a member, in its first sample from that time on. */
export function lostAt(trail: Trail, since: number, name: string): number | undefined {
	return trail.flatMap(({ at, members }) => (at < since ? [] : members)).find(({ member }) => member === name)?.lost;
}

/** Weights each value by the time until the next sample, because an idle node sends fewer samples. */
function meanOf<T extends { readonly at: number }>(
	samples: readonly T[],
	read: (sample: T) => number | null,
): number | null {
	let sum = 0;
	let totalMs = 0;
	for (const [i, sample] of samples.entries()) {
		const value = read(sample);
		if (value === null) continue;
		const ms = Math.min(GAP_MS, (samples[i + 1]?.at ?? sample.at + SAMPLE_MS) - sample.at);
		sum += value * ms;
		totalMs += ms;
	}
	return totalMs === 0 ? null : sum / totalMs;
}

type Rate = 'messagesPerS' | 'requestsPerS' | 'errorsPerS';

/** The averages of the samples; null for what was not measured. */
export function averages(series: Series): Pick<LiveTopicActivity, Rate | 'latencyMs'> {
	const mean = (field: Rate): number | null => meanOf(series, (sample) => sample[field]);
	const [first, last] = [series[0], series.at(-1)];
	const requests = first && last ? last.requests - first.requests : 0;
	return {
		messagesPerS: mean('messagesPerS'),
		requestsPerS: mean('requestsPerS'),
		errorsPerS: mean('errorsPerS'),
		latencyMs: requests > 0 ? (last!.requestMs - first!.requestMs) / requests : (last?.latencyMs ?? null),
	};
}

/** Values over time, for `Trend.svelte`. */
export interface Plot {
	readonly from: number;
	readonly to: number;
	/** One for each period that has samples. */
	readonly lines: readonly (readonly Point[])[];
	readonly bars: readonly Point[];
}
export type Point = readonly [at: number, value: number];

/** Messages and requests as a line, and errors as bars. */
export function ratePlot(series: Series, from: number, to: number): Plot {
	const line = pointsOf(series, ({ messagesPerS, requestsPerS }) =>
		messagesPerS === null ? null : messagesPerS + (requestsPerS ?? 0),
	);
	return { from, to, lines: splitAtGaps(line), bars: pointsOf(series, ({ errorsPerS }) => errorsPerS || null) };
}

/** Latency is drawn as bars, because seconds without a request have no value. */
export function latencyPlot(series: Series, from: number, to: number): Plot {
	return { from, to, lines: [], bars: pointsOf(series, ({ latencyMs }) => latencyMs) };
}

export function peakOf({ lines, bars }: Plot): number {
	return Math.max(0, ...[...lines.flat(), ...bars].map(([, value]) => value));
}

function splitAtGaps(points: readonly Point[]): Point[][] {
	const lines: Point[][] = [];
	for (const [i, point] of points.entries()) {
		if (i === 0 || point[0] - points[i - 1]![0] > GAP_MS) lines.push([]);
		lines.at(-1)!.push(point);
	}
	return lines;
}

function pointsOf(series: Series, read: (sample: LiveTopicActivity) => number | null): Point[] {
	return series.flatMap((sample) => {
		const value = read(sample);
		return value === null ? [] : [[sample.at, value] as const];
	});
}
