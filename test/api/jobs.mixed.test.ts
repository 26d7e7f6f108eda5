// The first seeds of the job search, and proof that it fails when a safety rule is removed.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runJobSeed } from './job-seed.ts';
import { testMutants } from './mutants.ts';

const SEEDS = seedsOfSuite(60, 3);

it.each(SEEDS)('seed %i breaks no invariant of jobs', async (seed) => {
	await expect(runJobSeed(seed)).resolves.toBeUndefined();
});

testMutants({ file: 'job-seed.ts', run: runJobSeed, seeds: 400 }, [
	[
		'a vote outlives the death of its holder',
		'quorum-job-starts-alone',
		7,
		[
			'export class Voter {',
			'export class Voter { free(name) { for (const [id, vote] of this.#votes) if (vote.name === name) this.#votes.delete(id); }',
		],
		['if (this.#groups.size === 0) return;', "if (event.to === 'dead') this.#voter.free(event.member.name);"],
	],
	['a new process does not vote', 'quorum-job-starts-alone', 40, ['...changes) + VOTE_MS;', '...changes);']],
	[
		'an aborted job keeps its votes',
		'quorum-job-starts-alone',
		1,
		['task.isStarted || task.isActive ||', 'task.isStarted ||'],
	],
	[
		'a new owner waits for the aborted run',
		'planned-changes-never-overlap',
		8,
		['if (term || isActive) idle', 'if (term) idle'],
	],
]);
