// Which stalls count as the usual pace of a busy process.

import { expect, it } from 'vitest';
import { isUsualStall, type Stall } from './stalls.ts';

it.each<[string, number[], number, boolean]>([
	['after three similar ones', [300, 300, 300, 300], 0, true],
	['after only two', [300, 300, 300], 0, false],
	['after irregular ones', [900, 210, 400, 1_000], 0, true],
	['that is twice as long as the others', [300, 300, 300, 600], 0, true],
	['that is longer than that', [300, 300, 300, 601], 0, false],
	['whose long predecessor is not among the last three', [5_000, 300, 300, 300, 1_000], 0, false],
	['if stalls take a quarter of the time', [300, 300, 300, 300], 900, true],
	['if they take less', [300, 300, 300, 300], 901, false],
])('a stall %s', (_, lengths, gapMs, isUsual) => {
	const stalls: Stall[] = [];
	for (const lateMs of lengths) stalls.push({ at: (stalls.at(-1)?.at ?? 0) + gapMs + lateMs, lateMs });
	expect(isUsualStall(stalls.at(-1)!, stalls.slice(0, -1))).toBe(isUsual);
});
