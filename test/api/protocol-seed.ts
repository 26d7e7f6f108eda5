// One run of `longbow-mesh sim --hunt`: the membership protocol alone, with a random fault profile.

import { simulate } from '../../src/sim/index.ts';
import { reproduction } from '../support/hunt.ts';

const DURATION_MS = 30_000;

export async function runProtocolSeed(seed: number): Promise<void> {
	const run = { seed, durationMs: DURATION_MS };
	const [violation] = simulate(run).violations;
	if (violation) throw new Error(`[${violation.checker}] ${violation.text} (${reproduction(run)})`);
}
