// Reads how often the kernel throttled this process because of the CPU limit of its cgroup.

import { readFile } from 'node:fs/promises';

export interface Throttling {
	/** Scheduling periods since the cgroup was created, and how many of them were throttled. */
	readonly periods: number;
	readonly throttled: number;
}

/** Paths for cgroup v2 and v1. */
const FILES = ['/sys/fs/cgroup/cpu.stat', '/sys/fs/cgroup/cpu/cpu.stat'];

/** Undefined without a CPU limit or cgroup. */
export async function readThrottling(files: readonly string[] = FILES): Promise<Throttling | undefined> {
	for (const file of files) {
		// Without this file there is no CPU limit.
		const text = await readFile(file, 'utf8').catch(() => '');
		const periods = number(text, 'nr_periods');
		const throttled = number(text, 'nr_throttled');
		if (periods !== undefined && periods > 0) return { periods, throttled: throttled ?? 0 };
	}
	return undefined;
}

function number(text: string, name: string): number | undefined {
	const value = new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1];
	return value === undefined ? undefined : Number(value);
}
