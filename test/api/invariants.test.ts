// The first seeds of the search: a few in `npm test`, more in `npm run test:slow`.

import { expect, it } from 'vitest';
import { IS_SLOW_SUITE } from '../support/slow.ts';
import { runSeed } from './run-seed.ts';

const SEEDS = Array.from({ length: IS_SLOW_SUITE ? 120 : 6 }, (_, i) => i + 1);

/** A burst of Serf events that gossip alone did not deliver to every member. */
const REGRESSIONS = [1033, 1218, 1725];

it.each([...SEEDS, ...REGRESSIONS])('seed %i breaks no invariant of the API', async (seed) => {
	await expect(runSeed(seed)).resolves.toBeUndefined();
});
