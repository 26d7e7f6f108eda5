// Divides the cases of a `*.mixed.test.ts` file between `npm test` and `npm run test:slow`.

import { it } from 'vitest';

export const IS_SLOW_SUITE: boolean = process.env.LONGBOW_TEST_SUITE === 'slow';

/** Declares an expensive test, which `npm test` skips. */
export const slowIt = it.runIf(IS_SLOW_SUITE);

/** Returns the first `quickCount` cases in `npm test`, and the others in `npm run test:slow`. Put cheap cases first. */
export function casesOfSuite<const Case>(cases: readonly Case[], quickCount = 1): readonly Case[] {
	return IS_SLOW_SUITE ? cases.slice(quickCount) : cases.slice(0, quickCount);
}

/** Divides the seeds from 1 to `count` like `casesOfSuite`. */
export function seedsOfSuite(count: number, quickCount: number): readonly number[] {
	const seeds = Array.from({ length: count }, (_, i) => i + 1);
	return casesOfSuite(seeds, quickCount);
}

/** The options of an expensive property: `numRuns` in `npm run test:slow`, and a fifth of them in `npm test`. */
export function runsOfSuite(numRuns: number): { numRuns: number } {
	return { numRuns: IS_SLOW_SUITE ? numRuns : Math.ceil(numRuns / 5) };
}
