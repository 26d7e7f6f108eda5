// The interface of a recording that can be replayed from the beginning, always with the same result.

import type { PlaybackDiffering, PlaybackDocument, PlaybackDown, StatusSource } from '../../src/status/index.ts';

export interface Playable extends Omit<PlaybackDocument, 'schema' | 'beganAt'> {
	/** Starts a replay from the beginning; `follow` is the node whose view is needed. */
	begin(follow: string): Pass;
}

/** One replay of the recording. It can only move forward. */
export interface Pass {
	/** Position in milliseconds since the beginning of the recording. */
	readonly elapsedMs: number;
	readonly ended: boolean;
	/** Whether this replay provides the view of that node. */
	follows(node: string): boolean;
	/** Moves forward for a few milliseconds of work at most, and not far beyond `untilMs`. */
	advance(untilMs: number): void;
	/** The state of the node; undefined before it has started. */
	source(node: string): StatusSource | undefined;
	/** Undefined while the node is running. */
	down(node: string): PlaybackDown | undefined;
	/** State changes that the node has reported so far. Its own end is one. */
	verdicts(node: string): number;
	/** Members about which the running nodes disagree. */
	differing(): readonly PlaybackDiffering[];
}

/** Call it after each step. Reading the history closes a second, so its traffic would depend on when a viewer looked. */
export function closeSeconds({ history, now }: StatusSource): void {
	history.seconds(now(), Number.POSITIVE_INFINITY);
}
