// The fields of `status.jobs` that jobs of `own` and schedules share.

import { rfc3339 } from '../../base/index.ts';
import type { JobStatus } from '../../status/index.ts';
import type { Instant } from '../../swim/index.ts';
import type { GroupContext } from './context.ts';
import type { Failure } from './notes.ts';
import type { Wait } from './reports.ts';
import type { Task } from './task.ts';

export type Condition = Pick<JobStatus, 'state' | 'reason' | 'detail'>;

/** Since when and why a task is down. `at` is set once this node has warned, so that its status and its log agree. */
interface Down {
	readonly at: Instant | undefined;
	readonly failure: Failure | undefined;
}

export function taskStatus({ scope, tags }: GroupContext, task: Task, condition: Condition, down: Down): JobStatus {
	const time = (at: Instant): string => rfc3339(scope.runtime.clock.wallMs(at));
	const { at, failure } = down;
	return {
		key: task.label,
		group: { ...tags },
		quorum: task.quorum ?? null,
		owner: task.owner ?? null,
		...condition,
		since: time(task.isActive ? task.startedAt : task.ownedAt),
		...(at !== undefined && { downSince: time(at) }),
		...(failure && { downSince: rfc3339(failure.since), failure: { member: failure.member, error: failure.error } }),
	};
}

export function active({ isActive, isStarted, isStuck }: Task): Condition | undefined {
	if (isStuck) return { state: 'stopping', reason: 'stuck', detail: 'the run has not returned since its abort' };
	return isActive ? { state: isStarted ? 'running' : 'stopping', reason: null, detail: null } : undefined;
}

export function waiting(wait: Wait | undefined): Condition {
	return wait ? { state: 'waiting', ...wait } : { state: 'standby', reason: null, detail: null };
}
