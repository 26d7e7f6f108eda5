// Finds out whether a group cannot run a job or schedule at all, and warns of those that run nowhere.

import type { Instant } from '../../swim/index.ts';
import { type GroupContext, isShutDown, votesNeeded } from './context.ts';
import { notRunning, type Wait } from './reports.ts';
import type { Task } from './task.ts';

/** Defined if no member can run the task. */
export function gapOf(context: GroupContext, task: Task): Wait | undefined {
	const { label, peers } = context;
	if (task.owner === undefined) return { reason: 'no-owner', detail: `no member of ${label} owns keys` };
	const needed = votesNeeded(context, task);
	if (peers.size >= needed) return undefined;
	const detail = `the quorum needs ${needed} voting members, and ${label} has ${peers.size}`;
	return { reason: 'group-too-small', detail };
}

/**
 * Warns if the task has run nowhere for too long. The reason is `gap`, or the result of `explain` if there is no gap.
 * Returns when to call this function again.
 */
export function reportOutage(
	context: GroupContext,
	now: Instant,
	task: Task,
	gap: Wait | undefined,
	explain?: () => Wait | undefined,
): Instant {
	const fault = context.mayRun && !isShutDown(context, task) ? gap : undefined;
	const at = task.outage.update(now, fault);
	if (now < at) return at;
	const wait = fault ?? explain?.();
	if (wait) {
		context.report(task, notRunning(wait));
		task.outage.reported();
	}
	return Number.POSITIVE_INFINITY;
}
