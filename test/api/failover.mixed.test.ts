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
		1,
		["member?.state === 'alive' ? this.#stepTo(member)", 'false ? this.#stepTo(member)'],
	],
	['a restart or death repeats a request', 'key-request-is-answered', 1, ['failures.add(error);', '']],
	['at most two members get a request', 'key-request-reaches-two-members', 1, ['MEMBERS_MAX = 2;', 'MEMBERS_MAX = 3;']],
	[
		'a lost successor does not count',
		'key-request-is-answered',
		1,
		['new Attempt(member, true)', 'new Attempt(member, false)'],
	],
	[
		'a suspect can still reply',
		'key-request-first-reply-wins',
		1,
		['previous.isOpen && !previous.mayHaveRun', 'previous.isOpen'],
	],
	[
		'an alive member keeps its requests',
		'key-request-runs-once',
		1,
		["this.#host.member(attempt.to)?.state === 'alive' ||", ''],
		[
			"if (state === 'alive') continue;\n\t\t\tif (state === 'suspect')",
			"if (state === 'alive' || state === 'suspect')",
		],
	],
]);
