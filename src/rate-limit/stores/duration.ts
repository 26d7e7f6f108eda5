// Converts the durations that rate limiters pass to their stores.

import { durationOf } from '../../mesh/index.ts';
import { WINDOW_MS_MAX } from '../open-counters.ts';

/**
 * Rounds up to whole milliseconds. Accepts a numeric string, such as an environment variable, as the Redis stores do.
 * @throws {RangeError} unless the value is a number of at least `min`.
 */
export function toWholeMs(option: string, value: unknown, min: number): number {
	const ms = durationOf(option, value, min, Number.POSITIVE_INFINITY);
	return Math.min(Math.max(Math.ceil(ms), 1), WINDOW_MS_MAX);
}
