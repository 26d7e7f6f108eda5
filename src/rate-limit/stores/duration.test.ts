// The durations that the stores accept.

import { expect, it } from 'vitest';
import { WINDOW_MS_MAX } from '../open-counters.ts';
import { toWholeMs } from './duration.ts';

it.each([
	[60_000, 60_000],
	[1_000 / 3, 334],
	['900000', 900_000],
	[0, 1],
	[Number.POSITIVE_INFINITY, WINDOW_MS_MAX],
])('converts %o to %i ms', (value, ms) => {
	expect(toWholeMs('ttl', value, 0)).toBe(ms);
});

it.each([
	[-1, '-1'],
	[Number.NaN, 'NaN'],
	['15 minutes', '"15 minutes"'],
	['', '""'],
	[null, 'null'],
	[undefined, 'undefined'],
	[true, 'true'],
])('rejects %o', (value, shown) => {
	const error = new RangeError(`ttl: ${shown} is not a number of milliseconds of at least 0`);
	expect(() => toWholeMs('ttl', value, 0)).toThrow(error);
});
