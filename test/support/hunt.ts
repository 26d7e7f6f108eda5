// Runs the simulator's seed search to its end, and prints the runs that it finds.

import { type HuntOptions, type HuntReport, hunting } from '../../src/sim/hunt.ts';
import { DEFAULT_DURATION_MS, drawRun, type SimulateOptions } from '../../src/sim/simulate.ts';

/** Searches consecutive seeds for a run that violates an invariant. */
export function hunt(options: HuntOptions = {}): HuntReport {
	const steps = hunting(options);
	for (let proceed: boolean | undefined; ;) {
		const { value, done } = steps.next(proceed);
		if (done) return value;
		proceed = !options.isOver?.();
	}
}

/** Returns the command that reproduces a random run, which depends only on its seed and duration. */
export function reproduction({
	seed,
	durationMs = DEFAULT_DURATION_MS,
}: Pick<SimulateOptions, 'seed' | 'durationMs'>): string {
	return `longbow-mesh sim --weather drawn --seed ${seed} --for ${durationMs}ms`;
}

/** Serializes a run's options and faults as one line of JSON, for use as a regression case. */
export function caseLine(run: SimulateOptions): string {
	const { observe: _observe, onProgress: _onProgress, ...options } = run;
	return JSON.stringify({ ...options, ...drawRun(options) });
}
