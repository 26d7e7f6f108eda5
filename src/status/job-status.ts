// The status of the jobs that a node has registered.

/** Each state with its possible reasons. */
export const JOB_REASONS: Readonly<Record<JobStatus['state'], readonly JobStatus['reason'][]>> = {
	running: [null, 'overrun'],
	stopping: [null, 'stuck'],
	finished: [null],
	failed: [null],
	standby: [null],
	waiting: [
		'not-ready',
		'hand-over',
		'votes',
		'group-too-small',
		'retry',
		'no-owner',
		'not-registered',
		'unconfirmed',
		'not-due',
		'overrun',
		'clock',
	],
};

/** One job, as the node that has registered it sees it. */
export interface JobStatus {
	/** The key as text; a `Uint8Array` in hexadecimal. */
	readonly key: string;
	/** The tags of the group; empty for all members. */
	readonly group: Readonly<Record<string, string>>;
	/** The option of `own` or `schedule`, or `null`. */
	readonly quorum: number | null;
	/** The member that owns the key; `null` if there is none. */
	readonly owner: string | null;
	/** `stopping`: aborted, and has not returned. `standby`: another member owns the key. */
	readonly state: 'running' | 'stopping' | 'finished' | 'failed' | 'standby' | 'waiting';
	/** Why the job is waiting. In other states `null`, unless a run takes too long: `overrun` or `stuck`. */
	readonly reason:
		| 'not-ready'
		| 'hand-over'
		| 'votes'
		| 'group-too-small'
		| 'retry'
		| 'no-owner'
		| 'not-registered'
		| 'unconfirmed'
		| 'not-due'
		| 'overrun'
		| 'clock'
		| 'stuck'
		| null;
	/** The reason in words, or the error of a failed job; otherwise `null`. The wording can change. */
	readonly detail: string | null;
	/** When the current run on this node began, or else when this node learned of the owner; in RFC 3339. */
	readonly since?: string;
	/**
	 * Present while the job should run and does not: after the warning `MESH_JOB_NOT_RUNNING`, in the state `failed`, and
	 * after three failures in a row. The start of the outage, in RFC 3339.
	 */
	readonly downSince?: string;
	/** Present for a job of `schedule`. */
	readonly schedule?: ScheduleStatus;
}

/** What became of the due times that this node has handled. Add the counts of all members. */
export interface DueTimeCounts {
	/** Runs that started within a second of their due time. */
	readonly onTime: number;
	/** Runs that started later. */
	readonly late: number;
	/** Due times that were merged into a later run, exceeded `lateMs`, or were claimed by a member that then failed. */
	readonly skipped: number;
}

/** The due times of one schedule. */
export interface ScheduleStatus extends DueTimeCounts {
	/** The latest due time that any member has started or skipped, in RFC 3339; `null` if there is none. */
	readonly lastDueAt: string | null;
	/** The due time after that one, which is in the past while it waits; `null` if there is none. */
	readonly nextDueAt: string | null;
}

/** Orders jobs for display: those that do not run, those that take too long, and the rest. */
export function jobRank({ downSince, reason }: JobStatus): number {
	if (downSince !== undefined) return 0;
	return reason === 'stuck' || reason === 'overrun' ? 1 : 2;
}
