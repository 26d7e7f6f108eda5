// The first seeds of the search for hosts with several workers, and proof that it fails without a rule.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runHostSeed } from './host-seed.ts';
import { testMutants } from './mutants.ts';

it.each(seedsOfSuite(30, 1))('seed %i makes no worker ready alone', async (seed) => {
	await expect(runHostSeed(seed)).resolves.toBeUndefined();
});

testMutants({ file: 'host-seed.ts', run: runHostSeed, seeds: 400 }, [
	['siblings are not the cluster', 'isolated-host-warns', 1, ['siblings?.areOnlyPeers === true', 'false']],
	['a new worker waits for another host', 'not-ready-alone', 3, ['if (!awaited && !awaitsContact()) return', 'return']],
]);
