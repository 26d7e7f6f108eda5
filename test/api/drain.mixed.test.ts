// The first seeds of the search for `drain`, and proof that it fails without a rule.

import { expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { runDrainSeed } from './drain-seed.ts';
import { testMutants } from './mutants.ts';

/** A new member received the old weight from a member that did not know it yet. */
const JOIN_RACE = 989;
/** The same, with an update in the ack of its first ping. */
const ACK_RACE = 15_169_517;
/** The next owner of a key held a vote during two renewals of a run, and a new member could not vote yet. */
const REFUSED_RENEWAL = 15_169_573;
/** Even seeds need the git history, so they run only in `npm run test:slow`. */
const SEEDS = casesOfSuite([JOIN_RACE, 3, ACK_RACE, REFUSED_RENEWAL, 1, 2, 4, 5, 6, 7, 8, 9, 10, 11, 12], 2);

it.each(SEEDS)('seed %i breaks no invariant of drain', async (seed) => {
	await expect(runDrainSeed(seed)).resolves.toBeUndefined();
});

testMutants({ file: 'drain-seed.ts', run: runDrainSeed, seeds: 50, step: 6 }, [
	['members confirm the weight', 'drained-gets-no-keys', 7, ['names.length > 0 && `', 'false && `']],
	[
		'the ping of a new node counts as a join',
		'drained-gets-no-keys',
		ACK_RACE,
		['if (this.#isFromNewNode(message))', 'if (false)'],
	],
	['it waits for its runs', 'drain-finishes-runs', 1, ['active.length > 0 && `', 'false && `']],
	[
		'it waits for a run that needs its vote',
		'drain-finishes-runs',
		13,
		['dependentRunners.length > 0 && `', 'false && `'],
	],
	[
		'a refused renewal is repeated early',
		'drain-finishes-runs',
		REFUSED_RENEWAL,
		['this.#isRenewalRefused ||= now < leaseUntil', 'this.#isRenewalRefused ||= false'],
	],
	['it withdraws its claims', 'drain-finishes-runs', 7, ['(isDraining && !isActive)', 'false']],
]);
