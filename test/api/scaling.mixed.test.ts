// The first seeds of the search in which a cluster grows and shrinks.

import { expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { runScalingSeed } from './scaling-seed.ts';

const SEEDS = casesOfSuite([4, 1, 2, 3, 5, 6, 7, 8, 9, 10, 11, 12]);

it.each(SEEDS)('seed %i makes no node ready too early, and runs no job twice', async (seed) => {
	await expect(runScalingSeed(seed)).resolves.toBeUndefined();
});
