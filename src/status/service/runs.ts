// Where a job runs, and the latest run of a schedule, in words for `info`, the doctor and the dashboard.

import { label, plural } from '../../base/index.ts';
import type { JobStatus, RunStatus } from '../job-status.ts';

/** Such as `b runs it, because a has not registered it`; undefined without a stand-in. */
export function standInText({ owner, standIn }: JobStatus): string | undefined {
	if (!standIn) return undefined;
	const why = standIn.reason === 'retry' ? 'waits to retry it' : 'has not registered it';
	return `${label(standIn.member)} runs it, because ${label(owner!)} ${why}`;
}

/** The latest due time that has an outcome. */
export function lastRun({ schedule }: JobStatus): RunStatus | undefined {
	return schedule?.runs?.find(({ outcome }) => outcome !== 'running');
}

/** Such as `the run for 02:00:00 completed on a`. */
export function runText({ outcome, runner, merged }: RunStatus, dueAt: string): string {
	const where = runner === null ? '' : ` on ${label(runner)}`;
	const others = merged > 0 ? ` and ${plural(merged, 'earlier due time')}` : '';
	const run = `the run for ${dueAt}${others}`;
	if (outcome === 'unknown') return `${run}${where} has an unknown outcome`;
	return `${run} ${outcome === 'aborted' || outcome === 'skipped' ? 'was ' : ''}${outcome}${where}`;
}
