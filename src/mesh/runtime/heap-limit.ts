// The size at which the JavaScript heap of this process is exhausted.

import { getHeapStatistics } from 'node:v8';
import { resourceLimits } from 'node:worker_threads';

const MIB = 1_048_576;

/**
 * The limit that V8 reports includes its young generation, which holds no lasting data, and takes up to 192 MiB however
 * small the rest is. So a configured size of the old generation has priority.
 */
export function heapLimitBytes(flags: string = `${process.env.NODE_OPTIONS} ${process.execArgv.join(' ')}`): number {
	const [, flagged] = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1) ?? [];
	const oldMib = Number(flagged) || resourceLimits.maxOldGenerationSizeMb || Number.POSITIVE_INFINITY;
	return Math.min(getHeapStatistics().heap_size_limit, oldMib * MIB);
}
