// The first seeds of the schedule search, and proof that it fails when a rule is removed.

import { expect, it } from 'vitest';
import { casesOfSuite, seedsOfSuite } from '../support/slow.ts';
import { testMutants } from './mutants.ts';
import { runScheduleSeed } from './schedule-seed.ts';

const SEEDS = seedsOfSuite(40, 2);
/**
 * An owner in a crash loop, whose expired claims kept a schedule from being reported, and a restart beside a blocked
 * member.
 */
const REGRESSIONS = [248, 54_902_812];

it.each([...SEEDS, ...casesOfSuite(REGRESSIONS, 0)])('seed %i breaks no invariant of schedules', async (seed) => {
	await expect(runScheduleSeed(seed)).resolves.toBeUndefined();
});

testMutants({ file: 'schedule-seed.ts', run: runScheduleSeed, seeds: 400 }, [
	[
		'a new member learns the schedules',
		'due-time-runs-once',
		2,
		['this.#exchange.flush(this.all);', 'this.#exchange.flush(new Map());'],
	],
	[
		'a due time that has passed is run late',
		'due-time-runs-once',
		2,
		['this.lateMs = options.lateMs ?? NEVER;', 'this.lateMs = 500;'],
	],
	[
		'a due time is claimed before its run',
		'scheduled-runs-never-overlap',
		16,
		['pending.delete(context.name);', 'if (!schedules[0].quorum) pending.clear(); pending.delete(context.name);'],
	],
	[
		'a quorum stores the claim',
		'quorum-due-time-runs-at-most-once',
		5,
		['if (this.#stored < needed)', 'if (false)'],
		// Waiting for a majority would otherwise outlast the lease, and hide the missing rule.
		['return MINORITY_POLLS;', 'return POLLS;'],
	],
	[
		'a lease ends before its votes',
		'quorum-job-starts-alone',
		21,
		['round.beganAt + LEASE_MS;', 'round.beganAt + 10 * LEASE_MS;'],
	],
	['members pass on their plans', 'changed-schedule-starts-no-past-time', 7, ['planned > registeredAt', 'false']],
	[
		'an abort is reported',
		'interrupted-run-is-reported',
		4,
		["if (!this.#end('aborted')) return;", "this.#end('aborted'); return;"],
	],
	[
		'a survivor reports a run that was killed',
		'interrupted-run-is-reported',
		10,
		['this.#context.report(schedule, lost(run));', ';'],
	],
	[
		'a process that is in a run disowns the run of its predecessor',
		'interrupted-run-is-reported',
		54_902_812,
		['run.dueAt !== runningDueAt', 'runningDueAt === undefined'],
	],
	[
		'a removal starts no run',
		'removed-schedule-is-not-called',
		1,
		['schedule.isRemoved = true;', 'this.context.starts.flush(); schedule.isRemoved = true;'],
	],
	['an unstarted run is due again', 'due-time-runs-once', 1, ['unstarted: optional(unstarted, time),', '']],
	[
		'a run that has started is not due again',
		'due-time-runs-once',
		1,
		['this.isStarting && this.isRemoved', 'this.isRemoved'],
	],
	[
		'an unstarted run is reported',
		'interrupted-run-is-reported',
		1,
		["if (!this.#end('aborted')) return;", "if (!this.#end('aborted') || this.#run.unstarted) return;"],
	],
	['a job is reported if no run is known', 'idle-job-is-reported', 3, [', this.idleSince + IDLE_MS);', ');']],
]);
