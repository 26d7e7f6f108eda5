// Metrics of the jobs that a node has registered.

import { JOB_REASONS, type JobStatus, OUTCOMES, type StatusSource } from '../../status/index.ts';
import { each, type Metric, type Observed, one, type Sample } from './metric.ts';

export const JOB_METRICS: readonly Metric[] = [
	{
		name: 'gossip_jobs',
		type: 'gauge',
		help: 'Jobs registered on this node, by state and by the reason for waiting. Absent without jobs.',
		labels: ['state', 'reason'],
		read({ status }) {
			const jobs = jobsOf(status);
			if (jobs === undefined) return [];
			return Object.entries(JOB_REASONS).flatMap(([state, reasons]) =>
				reasons.map((reason) => ({
					labels: { state, reason: reason ?? 'none' },
					value: jobs.filter((job) => job.state === state && job.reason === reason).length,
				})),
			);
		},
	},
	{
		name: 'gossip_jobs_down',
		type: 'gauge',
		help: 'Jobs that should run and do not, or that keep failing on their owner, as this node knows. A hand-over does not count. Absent without jobs.',
		labels: [],
		read({ status }) {
			const down = jobsOf(status)?.filter(({ downSince }) => downSince !== undefined);
			return down ? one(down.length) : [];
		},
	},
	{
		name: 'gossip_schedule_due_times_total',
		type: 'counter',
		help: 'Due times that this node has started on time or late, or has skipped. Absent without schedules.',
		labels: ['outcome'],
		read: ({ status: { dueTimes } }) =>
			dueTimes ? each('outcome', { 'on-time': dueTimes.onTime, late: dueTimes.late, skipped: dueTimes.skipped }) : [],
	},
	{
		name: 'gossip_schedule_outcomes',
		type: 'gauge',
		help: 'Schedules of this node, by the outcome of their latest due time on any member. Absent without schedules.',
		labels: ['outcome'],
		read({ status }) {
			if (!status.dueTimes) return [];
			const latest = (jobsOf(status) ?? []).map(({ schedule }) => schedule?.lastOutcome);
			return OUTCOMES.map((outcome) => ({
				labels: { outcome },
				value: latest.filter((last) => last === outcome).length,
			}));
		},
	},
	{
		name: 'gossip_schedule_last_due_timestamp_seconds',
		type: 'gauge',
		help: 'The latest due time of all schedules that a member has started or skipped. Absent if there is none.',
		labels: [],
		read: (observed) => dueTime(observed, 'lastDueAt', Math.max),
	},
	{
		name: 'gossip_schedule_next_due_timestamp_seconds',
		type: 'gauge',
		help: 'The earliest due time of all schedules that has not started; in the past while one waits. Absent if there is none.',
		labels: [],
		read: (observed) => dueTime(observed, 'nextDueAt', Math.min),
	},
];

/** One series for all schedules, because there can be any number of keys. */
function dueTime({ status }: Observed, field: 'lastDueAt' | 'nextDueAt', pick: typeof Math.max): readonly Sample[] {
	const times = (jobsOf(status) ?? []).flatMap(({ schedule }) => schedule?.[field] ?? []).map(Date.parse);
	return times.length === 0 ? [] : one(times.reduce((a, b) => pick(a, b)) / 1_000);
}

const MANY_JOBS = 1_000;
const REUSE_MS = 1_000;
const recent = new WeakMap<StatusSource, { readonly at: number; readonly jobs: readonly JobStatus[] }>();

/** The metrics of one scrape are read separately, and share a list that takes milliseconds to build. */
function jobsOf(status: StatusSource): StatusSource['jobs'] {
	const before = recent.get(status);
	if (before && status.now() - before.at < REUSE_MS) return before.jobs;
	const { jobs } = status;
	if (jobs && jobs.length >= MANY_JOBS) recent.set(status, { at: status.now(), jobs });
	else recent.delete(status);
	return jobs;
}
