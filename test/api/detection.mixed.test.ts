// The first seeds of the search for late detection: one in `npm test`, more in `npm run test:slow`.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runDetectionSeed } from './detection-seed.ts';

it.each(seedsOfSuite(30, 1))('seed %i breaks no invariant of detection', async (seed) => {
	await expect(runDetectionSeed(seed)).resolves.toBeUndefined();
});
