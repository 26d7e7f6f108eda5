// The first seeds of the job search, and proof that it fails when a safety rule is removed.

import { expect, it } from 'vitest';
import { casesOfSuite, seedsOfSuite } from '../support/slow.ts';
import { checkEdits, type Edit, importEdited } from '../support/without.ts';
import { runJobSeed } from './job-seed.ts';

const SEEDS = seedsOfSuite(60, 3);
const MUTANT_SEEDS_MAX = 400;

const MUTANTS: readonly [rule: string, invariant: string, edits: Edit[]][] = [
	[
		'a vote outlives the death of its holder',
		'quorum-job-starts-alone',
		[
			{
				find: 'export class Voter {',
				replace:
					'export class Voter { free(name) { for (const [id, vote] of this.#votes) if (vote.name === name) this.#votes.delete(id); }',
			},
			{
				find: 'if (this.#groups.size === 0) return;',
				replace: "if (event.to === 'dead') this.#voter.free(event.member.name);",
			},
		],
	],
	[
		'a new process does not vote',
		'quorum-job-starts-alone',
		[{ find: '...changes) + VOTE_MS;', replace: '...changes);' }],
	],
	[
		'an aborted job keeps its votes',
		'quorum-job-starts-alone',
		[{ find: 'task.isStarted || task.isActive ||', replace: 'task.isStarted ||' }],
	],
	[
		'a new owner waits for the aborted run',
		'planned-changes-never-overlap',
		[{ find: 'if (term || isActive) idle', replace: 'if (term) idle' }],
	],
];

it.each(SEEDS)('seed %i breaks no invariant of jobs', async (seed) => {
	await expect(runJobSeed(seed)).resolves.toBeUndefined();
});

it('the source has the text of each mutant', () => {
	expect(() => checkEdits(MUTANTS.map(([, , edits]) => edits))).not.toThrow();
});

it.each(casesOfSuite(MUTANTS, 0))('without the rule that %s, the search breaks %s', async (_, invariant, edits) => {
	const mutant = await importEdited<{ runJobSeed: typeof runJobSeed }>('../test/api/job-seed.ts', edits);
	// An overlap breaks several invariants, and a seed ends with the first.
	const ignoreOthers = (error: Error): void => {
		if (error.message.includes(`[${invariant}]`)) throw error;
	};
	const search = async (): Promise<void> => {
		for (let seed = 1; seed <= MUTANT_SEEDS_MAX; seed++) await mutant.runJobSeed(seed).catch(ignoreOthers);
	};
	await expect(search()).rejects.toThrow(`[${invariant}]`);
});
