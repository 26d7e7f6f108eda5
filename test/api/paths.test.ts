// The first seeds of the search with cut paths, and proof that it fails without detours.

import { expect, it } from 'vitest';
import { casesOfSuite, seedsOfSuite } from '../support/slow.ts';
import { checkEdits, type Edit, importEdited } from '../support/without.ts';
import { runPathSeed } from './path-seed.ts';

/** Each subject twice on idle processes, and once on busy ones. */
const SEEDS = seedsOfSuite(15, 3);

const NO_DETOURS: Edit[] = [{ find: 'if (this.#relay.accepts(name)) this.#search(name);', replace: '' }];
const MUTANT_SEEDS_MAX = 100;
const SUBJECTS: readonly [subject: string, firstSeed: number][] = [
	['messages', 5],
	['registries', 1],
];

it.each(SEEDS)('seed %i breaks no invariant while paths are cut', async (seed) => {
	await expect(runPathSeed(seed)).resolves.toBeUndefined();
});

it('the source has the text of the mutant', () => {
	expect(() => checkEdits([NO_DETOURS])).not.toThrow();
});

it.each(casesOfSuite(SUBJECTS, 0))('without detours, the search of %s finds a loss', async (_, firstSeed) => {
	const mutant = await importEdited<{ runPathSeed: typeof runPathSeed }>('../test/api/path-seed.ts', NO_DETOURS);
	const search = async (): Promise<void> => {
		// Every tenth seed has the same subject.
		for (let seed = firstSeed; seed < MUTANT_SEEDS_MAX; seed += 10) await mutant.runPathSeed(seed);
	};
	await expect(search()).rejects.toThrow('[detour-loses-nothing]');
});
