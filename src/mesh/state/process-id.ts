// Identifies a running process even when PIDs are reused, and the directory that it uses.

import { readFileSync, statSync } from 'node:fs';

/**
 * PID, start time and boot id of a process; undefined if it is not running, or on a system without `/proc`. A PID from
 * another container refers to a different process here, which has a different start time.
 */
export function processId(pid: number): string | undefined {
	try {
		const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
		const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
		// The second field is the name of the program, in parentheses, and can contain anything.
		const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
		const [state] = fields;
		// A zombie process stays in /proc until its parent reaps it.
		return state === 'Z' || state === 'X' ? undefined : `${pid} ${fields[START_TIME - 3]} ${boot}`;
	} catch {
		return undefined;
	}
}

/** Field number in proc_pid_stat(5), counted from 1. */
const START_TIME = 22;

/** Device and inode, in which a copy differs from its original; undefined if the directory cannot be read. */
export function directoryId(path: string): string | undefined {
	try {
		const { dev, ino } = statSync(path, { bigint: true });
		return `${dev} ${ino}`;
	} catch {
		return undefined;
	}
}

/** Whether the process with this id is running. */
export function isRunning(id: string): boolean {
	return processId(Number.parseInt(id, 10)) === id;
}
