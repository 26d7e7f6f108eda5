// Metrics of the jobs that a node has registered.

import { JOB_REASONS } from '../../status/index.ts';
import type { Metric } from './metric.ts';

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
];
