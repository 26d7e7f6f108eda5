// The latest runs of one schedule. Members merge what they know in any order, and arrive at the same list.

import { OUTCOMES } from '../../../status/index.ts';
import { type Failure, type Note, type Result, RUNS_MAX, type Run } from '../notes.ts';

export class History {
	/** The newest first. */
	runs: readonly Run[] = [];
	result: Result | undefined;
	/** The latest due time whose run a member has reported as lost, or 0. */
	lost = 0;

	/** The latest run that has started, unless it is known to have returned. */
	get unfinished(): Run | undefined {
		const run = this.runs.find(({ runner, outcome }) => runner !== undefined && outcome !== 'skipped');
		return run?.isActive ? run : undefined;
	}

	/** The runs whose outcome has yet to be reported. */
	get awaited(): Run[] {
		const after = Math.max(this.result?.dueAt ?? 0, this.lost);
		return this.runs.filter(({ dueAt, runner, outcome }) => dueAt > after && runner && outcome === 'unknown');
	}

	runAt(dueAt: number): Run | undefined {
		return this.runs.find((run) => run.dueAt === dueAt);
	}

	/** The due time that this one stands for. Each claim that replaces an unstarted run is a millisecond later. */
	originOf(dueAt: number): number {
		return this.runAt(dueAt - 1)?.unstarted ? this.originOf(dueAt - 1) : dueAt;
	}

	noteLoss(dueAt: number): void {
		this.lost = Math.max(this.lost, dueAt);
	}

	/** Adds the run, unless the history has a later state of the same due time. */
	add(run: Run): void {
		const known = this.runAt(run.dueAt);
		if (known && !supersedes(run, known)) return;
		const newer = this.runs.filter(({ dueAt }) => dueAt > run.dueAt);
		const older = this.runs.filter(({ dueAt }) => dueAt < run.dueAt);
		this.runs = newer.concat(run, older).slice(0, RUNS_MAX);
	}

	/** Records the result if it is the latest. If both sides of a partition have run a due time, a failure wins. */
	conclude(result: Result): void {
		const { dueAt = 0, failure } = this.result ?? {};
		if (result.dueAt > dueAt || (result.dueAt === dueAt && !failure)) this.result = result;
	}

	/** Records a failure. If the previous run has failed too, `since` stays the time of the first failure. */
	fail(dueAt: number, failure: Failure): void {
		const since = this.result?.failure?.since ?? failure.since;
		this.conclude({ dueAt, failure: { ...failure, since } });
	}

	/**
	 * Whether this history has a result, a loss, or a state of its latest `count` runs that the note lacks. The note must
	 * have been merged before.
	 */
	isAheadOf({ runs = [], result, lost = 0 }: Note, count: number): boolean {
		if (this.lost > lost) return true;
		if (this.result?.dueAt !== result?.dueAt || (this.result?.failure && !result?.failure)) return true;
		return this.runs.slice(0, count).some((run, i) => run.dueAt !== runs[i]?.dueAt || supersedes(run, runs[i]));
	}
}

/**
 * Whether `a` replaces `b` as the state of a due time. The later stage wins. Two runs of the same stage differ only if
 * both sides of a partition have run the due time; outcome and runner then decide, so that all members agree.
 */
function supersedes(a: Run, b: Run): boolean {
	const order = stageOf(a) - stageOf(b) || OUTCOMES.indexOf(a.outcome) - OUTCOMES.indexOf(b.outcome);
	return order === 0 ? (a.runner ?? '') > (b.runner ?? '') : order > 0;
}

/**
 * Ranks how much is known of a run: 0 nothing, 1 its runner, 2 that its process has ended without an outcome, 3 its
 * outcome, 4 that it was aborted and has ended, 5 that it has never started, 6 that its function has returned.
 * So a run that has returned across a partition outranks an unstarted one.
 */
function stageOf({ runner, outcome, isActive, durationMs, unstarted }: Run): number {
	if (runner === undefined) return 0;
	if (outcome === 'unknown') return isActive ? 1 : 2;
	if (isActive) return 3;
	if (outcome === 'aborted' && durationMs === undefined) return unstarted ? 5 : 4;
	return 6;
}
