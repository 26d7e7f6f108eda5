// The entry of one job in `status.jobs`.

import type { JobStatus } from '../../status/index.ts';
import type { Job } from './job.ts';
import type { Tags } from './protocol.ts';
import type { Wait } from './reports.ts';
import { Schedule } from './schedules/schedule.ts';

type Condition = Pick<JobStatus, 'state' | 'reason' | 'detail'>;

/** `explain` says why the job waits, if it does. */
export function jobStatus(
	job: Job,
	{ name, tags }: { readonly name: string; readonly tags: Tags },
	explain: () => Wait | undefined,
): JobStatus {
	const common = { key: job.label, group: { ...tags }, quorum: job.quorum ?? null, owner: job.owner ?? null };
	if (!(job instanceof Schedule)) return { ...common, ...(active(job) ?? returned(job) ?? waiting(explain())) };
	return { ...common, ...(overrun(job) ?? active(job) ?? resting(job, name, explain())), schedule: job.status };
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
