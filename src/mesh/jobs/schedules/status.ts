// The entry of a schedule in `status.jobs`.

import type { DueTimeOutcome, JobStatus, RunStatus, ScheduleStatus } from '../../../status/index.ts';
import type { Instant } from '../../../swim/index.ts';
import { type GroupContext, isLivePeer } from '../context.ts';
import type { Run } from '../notes.ts';
import { NEVER } from '../protocol.ts';
import type { Wait } from '../reports.ts';
import { active, type Condition, taskStatus, waiting } from '../status.ts';
import type { Schedule } from './schedule.ts';

/** `wait` is the reason why a due time has not started, or undefined if none is waiting. */
export function scheduleStatus(context: GroupContext, schedule: Schedule, wait: Wait | undefined): JobStatus {
	const condition = overrun(schedule) ?? active(schedule) ?? resting(schedule, context.name, wait);
	const down = { at: downSince(schedule, condition), failure: schedule.entry.history.result?.failure };
	return { ...taskStatus(context, schedule, condition, down), schedule: dueTimes(context, schedule) };
}

function dueTimes(context: GroupContext, { entry, nextDueAt, counts }: Schedule): ScheduleStatus {
	const text = (ms: number): string | null => (ms > 0 && ms < NEVER ? new Date(ms).toISOString() : null);
	const runs = entry.history.runs.map((run) => runStatus(context, run));
	const lastOutcome = runs.map(({ outcome }) => outcome).find((each): each is DueTimeOutcome => each !== 'running');
	const lostDueAt = text(entry.history.lost);
	const times = { lastDueAt: text(entry.last), nextDueAt: text(nextDueAt), ...(lostDueAt && { lostDueAt }) };
	return { ...times, ...counts, lastOutcome: lastOutcome ?? null, runs };
}

function runStatus(context: GroupContext, { dueAt, runner, outcome, isActive, durationMs, merged }: Run): RunStatus {
	const isRunning = outcome === 'unknown' && isActive && runner && isLivePeer(context, runner);
	return {
		dueAt: new Date(dueAt).toISOString(),
		runner: runner ?? null,
		outcome: isRunning ? 'running' : outcome,
		durationMs: durationMs ?? null,
		merged: merged ?? 0,
	};
}

function downSince({ whenFailure, outage, backlog }: Schedule, { state, reason }: Condition): Instant | undefined {
	if (state === 'failed') return whenFailure?.since;
	if (state !== 'waiting' || reason === 'not-due' || reason === 'overrun') return undefined;
	return outage.reportedSince ?? (backlog?.reported === 'outage' ? backlog.idleSince : undefined);
}

function overrun({ isActive, isStarted, backlog }: Schedule): Condition | undefined {
	if (!isActive || !isStarted || !backlog) return undefined;
	return { state: 'running', reason: 'overrun', detail: 'the next due time waits for this run' };
}

function resting({ owner, whenFailure, entry, nextDueAt }: Schedule, name: string, wait: Wait | undefined): Condition {
	if (whenFailure) return { state: 'failed', reason: null, detail: whenFailure.error };
	if (nextDueAt === NEVER) return { state: 'finished', reason: null, detail: null };
	if (wait || owner !== name) return waiting(wait);
	const error = entry.history.result?.failure?.error;
	const failure = error === undefined ? '' : `; the last run failed: ${error}`;
	return waiting({ reason: 'not-due', detail: `it is due at ${new Date(nextDueAt).toISOString()}${failure}` });
}
