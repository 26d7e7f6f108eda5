// The sentence about recent failures.

import { expect, it } from 'vitest';
import { type Failures, failuresText } from './recent-failures.ts';

const failed = (deaths: number): Failures => ({ name: 'node-7', count: 1, deaths, lastAt: 0 });

it.each([
	[[], ''],
	[[0], '; 1 other was suspected'],
	[[1, 1], '; 2 others were declared dead'],
	[[0, 1, 0], '; 1 other was declared dead, and 2 suspected'],
])('tells the dead from the suspected among others with %j deaths', (deaths, rest) => {
	expect(failuresText(failed(1), deaths.map(failed))).toBe(` was declared dead once in the last 2 min${rest}.`);
});
