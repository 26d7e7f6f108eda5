// Identifies a running process beyond its number, which another one gets later.

import { readFileSync } from 'node:fs';

/**
 * Boot, number and start time of a process; undefined if it does not run, or on a system without `/proc`. Numbers of
 * another container denote other processes here, which have other start times.
 */
export function processId(pid: number): string | undefined {
	try {
		const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
		const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
		// The second field is the name of the program, in parentheses, and can contain anything.
		const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
		const [state] = fields;
		// A process that has ended stays in the list until its parent asks for the result.
		return state === 'Z' || state === 'X' ? undefined : `${pid} ${fields[START_TIME - 3]} ${boot}`;
	} catch {
		return undefined;
	}
}

/** Number of the field in proc_pid_stat(5), from 1 on. */
const START_TIME = 22;

/** Whether the process that has this id runs. */
export function isRunning(id: string): boolean {
	return processId(Number.parseInt(id, 10)) === id;
}
