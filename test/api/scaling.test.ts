// The first seeds of the search in which a cluster grows and shrinks.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runScalingSeed } from './scaling-seed.ts';

it.each(seedsOfSuite(12, 1))('seed %i makes no node ready too early, and runs no job twice', async (seed) => {
	await expect(runScalingSeed(seed)).resolves.toBeUndefined();
});
