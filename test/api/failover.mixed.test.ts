// The first seeds of the search for `requestByKey`, and proof that it fails without a rule.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runFailoverSeed } from './failover-seed.ts';
import { testMutants } from './mutants.ts';

it.each(seedsOfSuite(4, 1))('seed %i breaks no invariant of requests by key', async (seed) => {
	await expect(runFailoverSeed(seed)).resolves.toBeUndefined();
});

testMutants({ file: 'failover-seed.ts', run: runFailoverSeed, seeds: 50, step: 2 }, [
	[
		'a suspicion repeats a request',
		'key-request-is-answered',
		65,
		["isSuspect && memberFor(attempt.call)?.state !== 'alive'", 'isSuspect'],
	],
	['a restart or death repeats a request', 'key-request-is-answered', 1, ['failures.add(error);', '']],
	['an alive member keeps its requests', 'key-request-runs-once', 1, ["if (state === 'alive') continue;", '']],
]);
