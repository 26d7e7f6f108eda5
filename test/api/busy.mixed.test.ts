// The first seeds of the search with busy processes: one in `npm test`, more in `npm run test:slow`.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runBusySeed } from './busy-seed.ts';

it.each(seedsOfSuite(24, 1))('seed %i breaks no invariant of busy processes', async (seed) => {
	await expect(runBusySeed(seed)).resolves.toBeUndefined();
});
