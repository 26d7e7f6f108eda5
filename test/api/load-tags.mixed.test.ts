// Histories with changing tags, for `npm test` and for the searches whose first seeds have none.

import { expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { tagRateOf } from './load-tags.ts';
import { runMassLossSeed } from './mass-loss-seed.ts';
import { runMissedSeed } from './missed-seed.ts';
import { runPathSeed } from './path-seed.ts';
import { runScalingSeed } from './scaling-seed.ts';

const CASES = casesOfSuite([
	['missed messages', 41, runMissedSeed],
	['mass losses', 22, runMassLossSeed],
	['cut paths', 21, runPathSeed],
	['scale-ups', 21, runScalingSeed],
]);

it.each(CASES)('the search of %s breaks no invariant with the changing tags of seed %i', async (_, seed, run) => {
	expect(tagRateOf(seed)).toBeGreaterThan(0);
	await run(seed);
});
