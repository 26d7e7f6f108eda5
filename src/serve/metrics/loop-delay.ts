// Measures the delay of the event loop with Node's histogram.

import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { LoopDelay } from './metric.ts';

/** Each sample wakes the process. A shorter stall is seen in part, or not at all. */
const RESOLUTION_MS = 100;
const NS_PER_MS = 1e6;
const WINDOW_MS = 60_000;

export interface LoopWatch {
	/** The delay over at least the last minute, or since the last call if that is longer. Safe for several readers. */
	look(): LoopDelay;
	stop(): void;
}

/** Starts to measure. */
export function watchLoopDelay(windowMs: number = WINDOW_MS): LoopWatch {
	const histogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
	histogram.enable();
	let before: LoopDelay = { p99Ms: 0, maxMs: 0 };
	let beganAt = performance.now();
	const now = (): LoopDelay => {
		// The histogram values include the interval of its timer.
		const late = (ns: number): number => Math.max(0, ns / NS_PER_MS - RESOLUTION_MS);
		return { p99Ms: late(histogram.percentile(99)), maxMs: late(histogram.max) };
	};
	return {
		look() {
			const current = now();
			const both = { p99Ms: Math.max(current.p99Ms, before.p99Ms), maxMs: Math.max(current.maxMs, before.maxMs) };
			if (performance.now() - beganAt >= windowMs) {
				before = current;
				beganAt = performance.now();
				histogram.reset();
			}
			return both;
		},
		stop: () => void histogram.disable(),
	};
}
