// Which stalls count as the usual pace of a busy process.

import { expect, it } from 'vitest';
import { isUsualStall, type Stall } from './stalls.ts';

it.each<[string, number[], number, boolean]>([
	['after three similar ones', [300, 300, 300, 300], 0, true],
	['after only two', [300, 300, 300], 0, false],
	['after irregular ones', [900, 30, 400, 50, 700, 210, 1_000], 0, true],
	['after steps that were late by less than a period', [100, 100, 100, 360], 200, true],
	['that is twice as long as the others, and a period', [300, 300, 300, 800], 0, true],
	['that is longer than that', [300, 300, 300, 801], 0, false],
	['after slight delays', [30, 30, 30, 300], 0, false],
	['after slight delays and one long stall', [30, 30, 1_000, 1_000], 0, false],
	['after one long stall and short ones', [5_000, 300, 300, 300, 1_000], 0, false],
	['that is short, among long ones', [1_000, 1_000, 1_000, 210], 700, true],
	['if stalls take a quarter of the time', [300, 300, 300, 300], 900, true],
	['if they take less', [300, 300, 300, 300], 901, false],
])('a stall %s', (_, lengths, gapMs, isUsual) => {
	const stalls: Stall[] = [];
	for (const lateMs of lengths) stalls.push({ at: (stalls.at(-1)?.at ?? 0) + gapMs + lateMs, lateMs });
	expect(isUsualStall(stalls.at(-1)!, stalls.slice(0, -1), 200)).toBe(isUsual);
});
