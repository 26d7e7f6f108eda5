// Reads a process's CPU time and memory from /proc, so that all implementations are measured the same way.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

const getconf = (name: string): number => Number(execFileSync('getconf', [name], { encoding: 'utf8' }));
const TICKS_PER_S = getconf('CLK_TCK');
const PAGE_BYTES = getconf('PAGESIZE');

/** User and system CPU time of all threads, with 10 ms resolution (proc(5), fields 14 and 15). */
export function cpuSeconds(pid: number): number {
	const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
	// Skip the program name, which is in parentheses and may contain any character.
	const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
	return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_S;
}

/** Resident memory. */
export function rssBytes(pid: number): number {
	return Number(readFileSync(`/proc/${pid}/statm`, 'utf8').split(' ')[1]) * PAGE_BYTES;
}
