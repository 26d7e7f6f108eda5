// The first seeds of the search for jobs in a mass loss.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runMassLossSeed } from './mass-loss-seed.ts';

it.each(seedsOfSuite(16, 1))('seed %i breaks no invariant of jobs in a mass loss', async (seed) => {
	await expect(runMassLossSeed(seed)).resolves.toBeUndefined();
});
