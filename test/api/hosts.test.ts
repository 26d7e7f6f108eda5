// The first seeds of the search for hosts with several workers, and proof that it fails without a rule.

import { expect, it } from 'vitest';
import { casesOfSuite, seedsOfSuite } from '../support/slow.ts';
import { checkEdits, importEdited } from '../support/without.ts';
import { runHostSeed } from './host-seed.ts';

const MUTANT_SEEDS_MAX = 400;

const MUTANTS: readonly [rule: string, firstSeed: number, find: string, invariant: string][] = [
	['siblings are not the cluster', 1, 'siblings?.areOnlyPeers === true', 'isolated-host-warns'],
	['a worker waits for the state of another host', 1, 'siblings?.areOnlySource', 'not-ready-alone'],
];

it.each(seedsOfSuite(30, 3))('seed %i makes no worker ready alone', async (seed) => {
	await expect(runHostSeed(seed)).resolves.toBeUndefined();
});

it('the source has the text of each mutant', () => {
	expect(() => checkEdits(MUTANTS.map(([, , find]) => [{ find, replace: '' }]))).not.toThrow();
});

it.each(casesOfSuite(MUTANTS, 0))('without the rule that %s, a seed fails', async (_, firstSeed, find, invariant) => {
	type Module = { runHostSeed: typeof runHostSeed };
	const mutant = await importEdited<Module>('../test/api/host-seed.ts', [{ find, replace: 'false' }]);
	const search = async (): Promise<void> => {
		for (let seed = firstSeed; seed < MUTANT_SEEDS_MAX; seed++) await mutant.runHostSeed(seed);
	};
	await expect(search()).rejects.toThrow(`[${invariant}]`);
});
