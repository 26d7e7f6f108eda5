// The long outcome test of the chat service. LONGBOW_SEED selects the order and duration of the faults.
// Five processes go through all faults and busy phases LONGBOW_ROUNDS times, or for at most LONGBOW_MINUTES.

import { it } from 'vitest';
import { BUSY_STEPS, type BusyStep, type Plan, ROLLING, SURGE } from '../service/outcome/plan.ts';
import { describeOutcome, expectGoodOutcome } from '../service/run-outcome.ts';

const { LONGBOW_SEED = 1, LONGBOW_ROUNDS = 1, LONGBOW_MINUTES } = process.env;
const seed = Number(LONGBOW_SEED);
const timeout = 3_600_000;
/** Enough for the build, a busy rolling restart on a slow machine, and the shutdown. */
const RESERVE_MS = 210_000;
const FAULTS = [
	'kill',
	'quick restart of two',
	'pause',
	'long pause and kill',
	'partition',
	'one-way partition',
	'cut path',
] as const;

const length = LONGBOW_MINUTES
	? { repeats: Number.MAX_SAFE_INTEGER, lastStepMs: Number(LONGBOW_MINUTES) * 60_000 - RESERVE_MS }
	: { repeats: Number(LONGBOW_ROUNDS) };

const EVERYTHING: Plan = {
	processes: 5,
	steps: [ROLLING, SURGE, ...FAULTS, ...(Object.keys(BUSY_STEPS) as BusyStep[])],
	...length,
	durationsMs: [1_000, 2_800, 6_000, 10_000],
	busyTurns: 80, // users reach their rate limit in this time
	drainMs: 5_000, // the default of the service
	reportMs: 5_000,
	seed,
};

describeOutcome('soak: the clients of the chat service', () => {
	it.each([ROLLING, SURGE] as const)('notice nothing in a %s, 20 times', { timeout }, async (step) => {
		await expectGoodOutcome({ processes: 3, steps: [step], repeats: 20, reportMs: 3_000, seed });
	});

	it('are served by five processes through faults, rolling restarts and busy phases', { timeout }, async () => {
		await expectGoodOutcome(EVERYTHING);
	});
});
