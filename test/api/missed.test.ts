// The first seeds of the search for `missed`, and proof that it fails without a rule.

import { expect, it } from 'vitest';
import { casesOfSuite, seedsOfSuite } from '../support/slow.ts';
import { checkEdits, importEdited } from '../support/without.ts';
import { runMissedSeed } from './missed-seed.ts';

const MUTANT_SEEDS_MAX = 300;

const MUTANTS: readonly [rule: string, firstSeed: number, find: string, replace: string][] = [
	['a leave reports its queued messages', 1, 'if (hasTimedOut) await this.#reportQueued();', ''],
	['members pass on the reports of one that leaves', 1, 'this.#reports.addForOthers(name);', ';'],
	['a node reports the end of its partition', 67, 'this.#isCutOff && score < this.#health', 'false'],
];

it.each(seedsOfSuite(40, 2))('seed %i loses no message silently', async (seed) => {
	await expect(runMissedSeed(seed)).resolves.toBeUndefined();
});

it('the source has the text of each mutant', () => {
	expect(() => checkEdits(MUTANTS.map(([, , find, replace]) => [{ find, replace }]))).not.toThrow();
});

it.each(casesOfSuite(MUTANTS, 0))('without the rule that %s, a seed fails', async (_, firstSeed, find, replace) => {
	type Module = { runMissedSeed: typeof runMissedSeed };
	const mutant = await importEdited<Module>('../test/api/missed-seed.ts', [{ find, replace }]);
	const search = async (): Promise<void> => {
		for (let seed = firstSeed; seed < MUTANT_SEEDS_MAX; seed++) await mutant.runMissedSeed(seed);
	};
	await expect(search()).rejects.toThrow('[missed-is-reported]');
});
