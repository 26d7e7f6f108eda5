// The first seeds of the search for stand-ins, and proof that it fails when a safety rule is removed.

import { expect, it } from 'vitest';
import { casesOfSuite, seedsOfSuite } from '../support/slow.ts';
import { testMutants } from './mutants.ts';
import { runStandInSeed } from './stand-in-seed.ts';

// Every fourth seed needs the git history, which `npm test` does not.
it.each([...seedsOfSuite(24, 2), ...casesOfSuite([491, 504], 0)])(
	'seed %i breaks no invariant of stand-ins',
	async (seed) => {
		await expect(runStandInSeed(seed)).resolves.toBeUndefined();
	},
);

testMutants({ file: 'stand-in-seed.ts', run: runStandInSeed, seeds: 150 }, [
	[
		'a new runner waits for a slow run while its member responds',
		'planned-changes-never-overlap',
		2,
		['since + (isBusy ? BUSY_TIMEOUT_MS : TIMEOUT_MS)', 'since + TIMEOUT_MS'],
	],
	['an owner waits for its stand-in', 'planned-changes-never-overlap', 1, ['arrival.idle.delete(borrower);', '']],
	[
		'a member that has left the group tells all members of its run',
		'planned-changes-never-overlap',
		67,
		['for (const name of context.peers) stopping.add(name, job);', 'stopping.add(runner, job);'],
	],
	[
		'a stand-in that has left the group ends its run',
		'planned-changes-never-overlap',
		45,
		['!context.isDraining && context.peers.has(name)', '!context.isDraining'],
	],
	['a member that lacks a job is passed over', 'job-runs-where-it-can', 5, ['this.#noteLack(job, from);', ';']],
	[
		'the stand-in is the next member',
		'failing-job-tries-two-members',
		1,
		['undefined : candidates[index + 1]', 'undefined : candidates.at(-1)'],
	],
	['a job stays down during an attempt', 'failing-job-is-down', 2, ['if (!isDown) this.error =', 'this.error =']],
	[
		'a member that has stopped a job is not passed over',
		'stopped-job-starts-nowhere-else',
		2,
		['obstacles.stopped.add(name);', ''],
	],
]);
