// Encodes the result of a probe as one character, so that long probe histories are compact strings.

import type { ProbeAnswer } from '../../swim/index.ts';
import { quantile } from '../quantile.ts';

/** Round trips are rounded to steps of 15 %, from 0.05 ms to 3 s, which is enough for the drawings. */
const FIRST_MS = 0.05;
const STEP = 1.15;
const LOG_STEP = Math.log(STEP);
const LEVELS = 80;
/** First character of the levels. The backslash is skipped, because JSON escapes it. */
const FIRST_CODE = 0x28;
const BACKSLASH = 0x5c;

/** No ack; ack only through a helper; ack only over TCP. All other marks are round trips. */
export const MARKS = { none: '!', helper: '#', stream: '$' } as const;

/**
 * Encodes a probe result as one character. `rttMs` is used if the member itself answered by packet, in time or late.
 */
export function probeMark(answer: ProbeAnswer, rttMs: number): string {
	if (answer !== 'direct' && answer !== 'late') return MARKS[answer];
	const level = Math.round(Math.log(Math.max(rttMs, FIRST_MS) / FIRST_MS) / LOG_STEP);
	const code = FIRST_CODE + Math.min(level, LEVELS - 1);
	return String.fromCharCode(code < BACKSLASH ? code : code + 1);
}

/** The round trip of a mark, within 8 %; null for other marks. */
export function markRttMs(mark: string): number | null {
	const code = mark.charCodeAt(0);
	if (!(code >= FIRST_CODE)) return null;
	return FIRST_MS * STEP ** (code - FIRST_CODE - (code > BACKSLASH ? 1 : 0));
}

/** Statistics of a number of marks. */
export interface ProbeFigures {
	readonly ended: number;
	/** Number of probes without any ack. */
	readonly unanswered: number;
	/** Round trips of direct acks; null without any. */
	readonly p50Ms: number | null;
	readonly p99Ms: number | null;
}

/** Calculates the statistics shown next to the drawings. */
export function probeFigures(marks: Iterable<string>): ProbeFigures {
	const rtts: number[] = [];
	let ended = 0;
	let unanswered = 0;
	for (const mark of marks) {
		ended++;
		if (mark === MARKS.none) unanswered++;
		const rttMs = markRttMs(mark);
		if (rttMs !== null) rtts.push(rttMs);
	}
	rtts.sort((a, b) => a - b);
	return { ended, unanswered, p50Ms: quantile(rtts, 0.5), p99Ms: quantile(rtts, 0.99) };
}
