// Encodes the result of a probe as one character, so that long probe histories are compact strings.

import { quantile } from '../../base/index.ts';
import type { ProbeAnswer } from '../../swim/index.ts';

/** Round-trip times from 0.05 ms to 3 s are quantised in steps of 15 %, which is precise enough for charts. */
const FIRST_MS = 0.05;
const STEP = 1.15;
const LOG_STEP = Math.log(STEP);
const LEVELS = 80;
/** Character code of the lowest level. The backslash is skipped, because JSON escapes it. */
const FIRST_CODE = 0x28;
const BACKSLASH = 0x5c;

/** The characters for no ack, an indirect ack and a TCP-only ack. All other characters encode round-trip times. */
export const MARKS = { none: '!', helper: '#', stream: '$' } as const;

/** Encodes a probe result as one character. `rttMs` applies only to direct UDP acks, including late ones. */
export function probeMark(answer: ProbeAnswer, rttMs: number): string {
	if (answer !== 'direct' && answer !== 'late') return MARKS[answer];
	const level = Math.round(Math.log(Math.max(rttMs, FIRST_MS) / FIRST_MS) / LOG_STEP);
	const code = FIRST_CODE + Math.min(level, LEVELS - 1);
	return String.fromCharCode(code < BACKSLASH ? code : code + 1);
}

/** Decodes a probe result to its round-trip time, accurate to 8 %; null if the probe had no direct ack. */
export function markRttMs(mark: string): number | null {
	const code = mark.charCodeAt(0);
	if (!(code >= FIRST_CODE)) return null;
	return FIRST_MS * STEP ** (code - FIRST_CODE - (code > BACKSLASH ? 1 : 0));
}

/** Statistics over a series of probe results. */
export interface ProbeFigures {
	readonly ended: number;
	/** Number of probes without any ack. */
	readonly unanswered: number;
	/** Median round-trip time of direct acks; null if there were none. */
	readonly p50Ms: number | null;
	readonly p99Ms: number | null;
}

/** Computes statistics from encoded probe results. */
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
