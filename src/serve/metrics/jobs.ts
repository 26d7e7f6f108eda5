// Metrics of the jobs that a node has registered.

import { JOB_REASONS } from '../../status/index.ts';
import { each, type Metric, type Observed, one, type Sample } from './metric.ts';

export const JOB_METRICS: readonly Metric[] = [
	{
		name: 'gossip_jobs',
		type: 'gauge',
		help: 'Jobs registered on this node, by state and by the reason for waiting. Absent without jobs.',
		labels: ['state', 'reason'],
		read({ status: { jobs } }) {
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
		help: 'Jobs that should run and do not, as this node knows. A hand-over does not count. Absent without jobs.',
		labels: [],
		read: ({ status: { jobs } }) => (jobs ? one(jobs.filter(({ downSince }) => downSince !== undefined).length) : []),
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
	const times = (status.jobs ?? []).flatMap(({ schedule }) => schedule?.[field] ?? []).map(Date.parse);
	return times.length === 0 ? [] : one(times.reduce((a, b) => pick(a, b)) / 1_000);
}
