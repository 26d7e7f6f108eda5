// The first seeds of the schedule search, and proof that it fails when a rule is removed.

import { expect, it } from 'vitest';
import { casesOfSuite, seedsOfSuite } from '../support/slow.ts';
import { checkEdits, type Edit, importEdited } from '../support/without.ts';
import { runScheduleSeed } from './schedule-seed.ts';

const SEEDS = seedsOfSuite(40, 2);
/** An owner in a crash loop, whose expired claims kept a schedule from being reported. */
const REGRESSIONS = [248];
const MUTANT_SEEDS_MAX = 400;

const MUTANTS: readonly [rule: string, invariant: string, ...edits: Edit[]][] = [
	[
		'a new member learns the schedules',
		'due-time-runs-once',
		{ find: 'this.#exchange.flush(this.all);', replace: 'this.#exchange.flush(new Map());' },
	],
	[
		'a due time that has passed is run late',
		'due-time-runs-once',
		{ find: 'this.lateMs = options.lateMs ?? NEVER;', replace: 'this.lateMs = 500;' },
	],
	[
		'a due time is claimed before its run',
		'scheduled-runs-never-overlap',
		{
			find: 'pending.delete(context.name);',
			replace: 'if (!schedules[0].quorum) pending.clear(); pending.delete(context.name);',
		},
	],
	[
		'a quorum stores the claim',
		'quorum-due-time-runs-at-most-once',
		{ find: 'if (this.#stored < needed)', replace: 'if (false)' },
		// Waiting for a majority would otherwise outlast the lease, and hide the missing rule.
		{ find: 'return MINORITY_POLLS;', replace: 'return POLLS;' },
	],
	[
		'a lease ends before its votes',
		'quorum-job-starts-alone',
		{ find: 'round.beganAt + LEASE_MS;', replace: 'round.beganAt + 10 * LEASE_MS;' },
	],
	[
		'members pass on their plans',
		'changed-schedule-starts-no-past-time',
		{ find: 'planned > registeredAt', replace: 'false' },
	],
	[
		'an abort is reported',
		'interrupted-run-is-reported',
		{ find: "if (!this.#end('aborted')) return;", replace: "this.#end('aborted'); return;" },
	],
	[
		'a survivor reports a run that was killed',
		'interrupted-run-is-reported',
		{ find: 'this.#context.report(schedule, lost(run));', replace: ';' },
	],
	[
		'a job is reported if no run is known',
		'idle-job-is-reported',
		{ find: ', this.idleSince + IDLE_MS);', replace: ');' },
	],
];

it.each([...SEEDS, ...casesOfSuite(REGRESSIONS, 0)])('seed %i breaks no invariant of schedules', async (seed) => {
	await expect(runScheduleSeed(seed)).resolves.toBeUndefined();
});

it('the source has the text of each mutant', () => {
	expect(() => checkEdits(MUTANTS.map(([, , ...edits]) => edits))).not.toThrow();
});

it.each(casesOfSuite(MUTANTS, 0))('without the rule that %s, the search breaks %s', async (_, invariant, ...edits) => {
	const mutant = await importEdited<{ runScheduleSeed: typeof runScheduleSeed }>('../test/api/schedule-seed.ts', edits);
	const search = async (): Promise<void> => {
		for (let seed = 1; seed <= MUTANT_SEEDS_MAX; seed++) await mutant.runScheduleSeed(seed);
	};
	await expect(search()).rejects.toThrow(`[${invariant}]`);
});
