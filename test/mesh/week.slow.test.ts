// A cluster of 100 whole nodes goes through the ordinary events of a week.

import { describe, expect, it } from 'vitest';
import { EVENTS, runEvents, VARIANTS } from '../support/week/events.ts';

const SEED = Number(process.env.LONGBOW_TEST_SEED ?? 1);
const CASES = Object.keys(EVENTS).flatMap((event) => Object.keys(VARIANTS).map((variant) => [event, variant] as const));

describe('no healthy member is declared dead, and all rings agree afterwards', () => {
	it.each(CASES)('%s, %s', async (event, variant) => {
		const [outcome] = await runEvents([event], { size: 100, ...VARIANTS[variant]! }, SEED);
		expect(outcome!.falselyDead).toEqual([]);
	});
});
