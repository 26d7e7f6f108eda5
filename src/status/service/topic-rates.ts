// Turns the counts of topics into rates between two samples, and selects the busiest for the live stream.

import { label } from '../../base/index.ts';
import type { TopicCounts, TopicsStatus } from '../topic-status.ts';
import type { LiveTopicActivity, LiveTopics } from './service.ts';

const ROWS_MAX = 20;
const NONE: TopicCounts = { sent: 0, received: 0, requests: 0, requestMs: 0, handled: 0, errors: 0 };

/** `before` is the sample of `elapsedMs` ago; without it there are no rates. */
export function liveTopics(now: TopicsStatus, before: TopicsStatus | undefined, elapsedMs: number): LiveTopics {
	const earlier = new Map(before?.busiest.map((counts) => [counts.topic, counts]));
	const topics = now.busiest.map((counts) => {
		const recent = before && increase(counts, earlier.get(counts.topic));
		return { counts, recent, total: usesOf(counts), lately: usesOf(recent ?? NONE) };
	});
	const rows = topics
		.sort((a, b) => b.lately - a.lately || b.total - a.total)
		.slice(0, ROWS_MAX)
		.map(({ counts, recent }) => ({ topic: label(counts.topic), ...activity(counts, recent, elapsedMs) }));
	const all = activity(now.total, before && increase(now.total, before.total), elapsedMs);
	return { all, total: topics.length, rows };
}

function usesOf({ sent, received, requests, handled }: TopicCounts): number {
	return sent + received + requests + handled;
}

/** The counts of a topic start again when it returns to the list. */
function increase(now: TopicCounts, before = NONE): TopicCounts {
	const change = { ...NONE };
	for (const field of Object.keys(NONE) as (keyof TopicCounts)[]) change[field] = now[field] - before[field];
	return Object.values(change).some((value) => value < 0) ? now : change;
}

function activity(counts: TopicCounts, recent: TopicCounts | undefined, elapsedMs: number): LiveTopicActivity {
	const { sent, received, requests, requestMs, handled, errors } = counts;
	const perS = (count: number): number => rounded((count * 1_000) / elapsedMs);
	return {
		sent,
		received,
		requests,
		requestMs: Math.round(requestMs * 1_000) / 1_000,
		handled,
		errors,
		messagesPerS: recent ? perS(recent.sent + recent.received) : null,
		requestsPerS: recent ? perS(recent.requests + recent.handled) : null,
		errorsPerS: recent ? perS(recent.errors) : null,
		latencyMs: recent?.requests ? rounded(recent.requestMs / recent.requests) : null,
	};
}

function rounded(value: number): number {
	return Number(value.toPrecision(3));
}
