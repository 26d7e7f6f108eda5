// Limits expensive cases to `npm run test:slow`, which runs every simulation test file that imports this module.

export const IS_SLOW_SUITE: boolean = process.env.LONGBOW_TEST_SUITE === 'slow';

/** Returns all cases in `npm run test:slow`, and only the first in `npm test`. Put the cheapest case first. */
export function firstUnlessSlow<const Case>(cases: readonly Case[]): readonly Case[] {
	return IS_SLOW_SUITE ? cases : cases.slice(0, 1);
}
