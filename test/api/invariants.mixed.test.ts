// The first seeds of the search: a few in `npm test`, more in `npm run test:slow`.

import { expect, it } from 'vitest';
import { casesOfSuite, seedsOfSuite } from '../support/slow.ts';
import { runSeed } from './run-seed.ts';

const SEEDS = seedsOfSuite(120, 2);

/** A burst of Serf events that gossip alone did not deliver to every member. */
const REGRESSIONS = [1033, 1218, 1725];

it.each([...SEEDS, ...casesOfSuite(REGRESSIONS)])('seed %i breaks no invariant of the API', async (seed) => {
	await expect(runSeed(seed)).resolves.toBeUndefined();
});
