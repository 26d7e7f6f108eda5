// The entry of one job in `status.jobs`.

import { type JobStatus, rfc3339 } from '../../status/index.ts';
import type { Instant } from '../../swim/index.ts';
import type { GroupContext } from './context.ts';
import type { Coverage } from './coverage.ts';
import type { Job } from './job.ts';
import type { Tags } from './protocol.ts';
import type { Wait } from './reports.ts';
import { Schedule } from './schedules/schedule.ts';

type Condition = Pick<JobStatus, 'state' | 'reason' | 'detail'>;
type Group = Pick<GroupContext, 'name' | 'scope'> & { readonly tags: Tags; readonly coverage: Coverage };

/** A job with `retry` counts as not running after this many failures in a row. */
const FAILURES = 3;

/** `explain` says why the job waits, if it does. */
export function jobStatus(job: Job, group: Group, explain: () => Wait | undefined): JobStatus {
	const time = (at: Instant): string => rfc3339(group.scope.runtime.clock.wallMs(at));
	const isSchedule = job instanceof Schedule;
	const condition = isSchedule
		? (overrun(job) ?? active(job) ?? resting(job, group.name, explain()))
		: (active(job) ?? returned(job) ?? waiting(explain()));
	const downAt = downSince(job, condition, group.coverage);
	return {
		key: job.label,
		group: { ...group.tags },
		quorum: job.quorum ?? null,
		owner: job.owner ?? null,
		...condition,
		since: time(job.isActive ? job.startedAt : job.ownedAt),
		...(downAt !== undefined && { downSince: time(downAt) }),
		...(isSchedule && { schedule: job.status }),
	};
}

/** Follows the warnings, so that the status and the log agree. */
function downSince(job: Job, { state, reason }: Condition, coverage: Coverage): Instant | undefined {
	if (state === 'failed' || (reason === 'retry' && job.term!.failures >= FAILURES)) return job.failedAt;
	if (state !== 'waiting' || reason === 'not-due') return undefined;
	const backlog = job instanceof Schedule ? job.backlog : undefined;
	return coverage.reportedSince(job) ?? (backlog?.isReported ? backlog.since : undefined);
}

function overrun({ isActive, isStarted, backlog }: Schedule): Condition | undefined {
	if (!isActive || !isStarted || !backlog) return undefined;
	return { state: 'running', reason: 'overrun', detail: 'the next due time waits for this run' };
}

function active({ isActive, isStarted, isStuck }: Job): Condition | undefined {
	if (isStuck) return { state: 'stopping', reason: 'stuck', detail: 'the run has not returned since its abort' };
	return isActive ? { state: isStarted ? 'running' : 'stopping', reason: null, detail: null } : undefined;
}

function returned({ isStarted, term }: Job): Condition | undefined {
	const detail = term?.error ?? null;
	return isStarted ? { state: detail === null ? 'finished' : 'failed', reason: null, detail } : undefined;
}

function waiting(wait: Wait | undefined): Condition {
	return wait ? { state: 'waiting', ...wait } : { state: 'standby', reason: null, detail: null };
}

function resting({ owner, whenError, runError, nextDueAt }: Schedule, name: string, wait: Wait | undefined): Condition {
	if (whenError !== undefined) return { state: 'failed', reason: null, detail: whenError };
	if (nextDueAt === Number.POSITIVE_INFINITY) return { state: 'finished', reason: null, detail: null };
	if (wait || owner !== name) return waiting(wait);
	const failure = runError === undefined ? '' : `; the last run failed: ${runError}`;
	return waiting({ reason: 'not-due', detail: `it is due at ${new Date(nextDueAt).toISOString()}${failure}` });
}
