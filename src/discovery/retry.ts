// Delays between discovery queries: fixed after success, growing after failures, with jitter.

import { randomInt } from 'node:crypto';
import type { Random } from '../base/index.ts';
import { clearTimeout, setTimeout } from '../timers/index.ts';

export const RETRY_FIRST_MS = 500;
export const RETRY_LAST_MS = 30_000;

/** Random numbers of the operating system. */
export const systemRandom: Random = { uint32: () => randomInt(2 ** 32) };

/**
 * Time until the next query in milliseconds: `refreshMs` after a success; after failures 500 ms, doubled with
 * each further failure up to 30 s. Both with a jitter of ±20 %, so that nodes that were started together
 * spread their queries.
 */
export function pauseMs(failures: number, refreshMs: number, random: Random): number {
	const pause = failures === 0 ? refreshMs : Math.min(RETRY_LAST_MS, RETRY_FIRST_MS * 2 ** Math.min(failures - 1, 16));
	return pause * (0.8 + (0.4 * random.uint32()) / 2 ** 32);
}

/** The first interval between the queries of a node that is alone. */
const ALONE_FIRST_MS = 1_000;

/**
 * Returns a function that gives the next interval between queries: `refreshMs`, unless the node is alone. It then starts
 * at 1 s and doubles up to `refreshMs`, because a name server can list replicas that start together some seconds late.
 */
export function soonerWhileAlone(members: (() => number) | undefined): (refreshMs: number) => number {
	let queries = 0;
	return (refreshMs) => {
		if (members?.() === 1) return Math.min(refreshMs, ALONE_FIRST_MS * 2 ** queries++);
		queries = 0;
		return refreshMs;
	};
}

/** Node.js fires timers above this at once, and those of `NaN` too. */
const LONGEST_MS = 2 ** 31 - 1;

/** Resolves after `ms`, at most 24 days, or as soon as `signal` aborts. `NaN` counts as 30 s. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
	return new Promise((resolve) => {
		if (signal.aborted) return resolve();
		const done = (): void => {
			clearTimeout(timer);
			signal.removeEventListener('abort', done);
			resolve();
		};
		const timer = setTimeout(done, Number.isNaN(ms) ? RETRY_LAST_MS : Math.min(ms, LONGEST_MS));
		signal.addEventListener('abort', done);
	});
}
