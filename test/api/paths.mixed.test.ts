// The first seeds of the search with cut paths, and proof that it fails without detours.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { testMutants } from './mutants.ts';
import { runPathSeed } from './path-seed.ts';

/** Each subject twice on idle processes, and once on busy ones. */
const SEEDS = seedsOfSuite(15, 1);

it.each(SEEDS)('seed %i breaks no invariant while paths are cut', async (seed) => {
	await expect(runPathSeed(seed)).resolves.toBeUndefined();
});

const DETOUR = 'if (this.#relay.accepts(name)) this.#search(name);';

// Every tenth seed has the same subject.
testMutants({ file: 'path-seed.ts', run: runPathSeed, seeds: 10, step: 10 }, [
	['messages take detours', 'detour-loses-nothing', 5, [DETOUR, '']],
	['registries take detours', 'detour-loses-nothing', 1, [DETOUR, '']],
]);
