// The status of the jobs that a node has registered.

/** Each state with its possible reasons. */
export const JOB_REASONS: Readonly<Record<JobStatus['state'], readonly JobStatus['reason'][]>> = {
	running: [null],
	stopping: [null],
	finished: [null],
	failed: [null],
	standby: [null],
	waiting: ['not-ready', 'hand-over', 'votes', 'group-too-small', 'retry', 'no-owner', 'not-registered'],
};

/** One job, as the node that has registered it sees it. */
export interface JobStatus {
	/** The key as text; a `Uint8Array` in hexadecimal. */
	readonly key: string;
	/** The tags of the group; empty for all members. */
	readonly group: Readonly<Record<string, string>>;
	/** The option of `own`, or `null`. */
	readonly quorum: number | null;
	/** The member that owns the key; `null` if there is none. */
	readonly owner: string | null;
	/** `stopping`: aborted, and has not returned. `standby`: another member owns the key. */
	readonly state: 'running' | 'stopping' | 'finished' | 'failed' | 'standby' | 'waiting';
	/** Why the job is waiting; `null` in other states. */
	readonly reason:
		| 'not-ready'
		| 'hand-over'
		| 'votes'
		| 'group-too-small'
		| 'retry'
		| 'no-owner'
		| 'not-registered'
		| null;
	/** The reason in words, or the error of a failed job; otherwise `null`. The wording can change. */
	readonly detail: string | null;
}
