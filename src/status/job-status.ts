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

/** How a due time can end, unless it is merged into a later one. */
export const OUTCOMES: readonly DueTimeOutcome[] = ['completed', 'failed', 'aborted', 'skipped', 'unknown'];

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
	/** Present while another member runs a job of `own` for the owner. */
	readonly standIn?: JobStandIn;
	/** `stopping`: aborted, and has not returned. `standby`: another member runs it. */
	readonly state: 'running' | 'stopping' | 'finished' | 'failed' | 'standby' | 'waiting';
	/**
	 * Why the job is waiting. In other states `null`, unless the next due time waits for this run (`overrun`), or the run
	 * was aborted over 25 s ago (`stuck`). With `group-too-small`, `no-owner` or `not-registered`, the node warns after
	 * 5 s, and with another obstacle after 25 s.
	 */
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
	 * with a `failure`. The start of the outage, in RFC 3339.
	 */
	readonly downSince?: string;
	/**
	 * Present while the job is down because its function has thrown, on every member that has the job. A schedule has it
	 * until a run completes. A job of `own` has it after three failures in a row on its owner, even with a stand-in.
	 */
	readonly failure?: JobFailure;
	/** Present for a job of `schedule`. */
	readonly schedule?: ScheduleStatus;
}

/** The member that runs a job instead of the owner of its key. */
export interface JobStandIn {
	/** The name of that member. */
	readonly member: string;
	/** `not-registered`: the owner lacks the job. `retry`: the job keeps failing on the owner, which waits for its next try. */
	readonly reason: 'not-registered' | 'retry';
}

/** The latest error of a job. */
export interface JobFailure {
	/** The member on which the function has thrown. */
	readonly member: string;
	/** The first 200 characters of the error's message. */
	readonly error: string;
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
	/** The latest due time whose run has caused the warning `MESH_SCHEDULE_LOST` on any member. Absent if there is none. */
	readonly lostDueAt?: string;
	/** The outcome of the latest due time that has one; `null` if there is none. */
	readonly lastOutcome?: DueTimeOutcome | null;
	/** The latest five due times, whichever member has handled them; the newest first. */
	readonly runs?: readonly RunStatus[];
}

/**
 * How a due time has ended. `failed`: the run has thrown. `aborted`: its signal aborted before it returned. `skipped`: it
 * exceeded `lateMs`. `unknown`: its runner has died.
 */
export type DueTimeOutcome = 'completed' | 'failed' | 'aborted' | 'skipped' | 'unknown';

/** One due time of a schedule, and what became of it. */
export interface RunStatus {
	/** The due time, in RFC 3339. */
	readonly dueAt: string;
	/** The member that has started or skipped it; `null` if that is not known. */
	readonly runner: string | null;
	/** `running` until it has an outcome. */
	readonly outcome: DueTimeOutcome | 'running';
	/** How long the function took; `null` unless it is known to have returned. */
	readonly durationMs: number | null;
	/** The number of earlier due times that were merged into this one. */
	readonly merged: number;
}

/** Orders jobs for display: those that do not run, those that take too long or have a stand-in, and the rest. */
export function jobRank({ downSince, reason, standIn }: JobStatus): number {
	if (downSince !== undefined) return 0;
	return reason === 'stuck' || reason === 'overrun' || standIn ? 1 : 2;
}
