// The first seeds of the search for jobs in a mass loss, and proof that it fails without a rule.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runMassLossSeed } from './mass-loss-seed.ts';
import { testMutants } from './mutants.ts';
import { UNEVEN } from './seed-ranges.ts';

it.each(seedsOfSuite(16, 1))('seed %i breaks no invariant of jobs in a mass loss', async (seed) => {
	await expect(runMassLossSeed(seed)).resolves.toBeUndefined();
});

testMutants({ file: 'mass-loss-seed.ts', run: runMassLossSeed, seeds: 50, step: 2 }, [
	[
		'a transferred death is verified',
		'majority-keeps-its-jobs',
		UNEVEN + 14,
		['this.#parts.livenessChecks.verify(', 'false && ('],
	],
]);
