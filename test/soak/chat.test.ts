// The long outcome test of the chat service. LONGBOW_SEED selects the order and duration of the faults.
// LONGBOW_ROUNDS is how often five processes go through all of them, in about two minutes each time.

import { it } from 'vitest';
import { ROLLING, SURGE } from '../service/outcome/plan.ts';
import { describeOutcome, expectGoodOutcome } from '../service/run-outcome.ts';

const seed = Number(process.env.LONGBOW_SEED ?? 1);
const rounds = Number(process.env.LONGBOW_ROUNDS ?? 3);
const timeout = 3_600_000;
const FAULTS = [
	'kill',
	'quick restart of two',
	'pause',
	'long pause and kill',
	'partition',
	'one-way partition',
] as const;

describeOutcome('soak: the clients of the chat service', () => {
	it.each([ROLLING, SURGE])('notice nothing in a %s, 20 times', { timeout }, async (step) => {
		await expectGoodOutcome({ processes: 3, steps: Array(20).fill(step), seed });
	});

	it('are served by five processes through faults and rolling restarts', { timeout }, async () => {
		const steps = Array.from({ length: rounds }, () => [ROLLING, SURGE, ...FAULTS] as const).flat();
		await expectGoodOutcome({ processes: 5, steps, durationsMs: [1_000, 2_800, 6_000, 10_000], seed });
	});
});
