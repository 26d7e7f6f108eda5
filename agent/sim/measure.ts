// Runs one simulation in slices, so that progress can be shown and Ctrl-C works, and measures it.

import { setImmediate as nextTurn } from 'node:timers/promises';
import {
	drawRun,
	type Fault,
	type RunStatistics,
	type SimProgress,
	type SimReport,
	type SimSummary,
	type SimulateOptions,
	Statistics,
	simulation,
	summarize,
} from '../../src/sim/index.ts';
import type { SimRecord } from '../playback/sim-playable.ts';
import type { SimRequest } from './flags.ts';
import type { ViewJournal } from './view-journal.ts';

/** The part of a request that a single run needs. */
export type Run = Pick<
	SimRequest,
	'seed' | 'durationMs' | 'weather' | 'history' | 'faults' | 'host' | 'checks' | 'untilMs'
>;

export interface Measured {
	readonly report: SimReport;
	readonly statistics: RunStatistics;
	readonly summary: SimSummary;
	/** Real time that the run took. */
	readonly wallMs: number;
}

/** All faults of the run: from the scenario or random, and from flags. */
export function historyOf({ seed, durationMs, weather, history: given, faults }: Run): readonly Fault[] {
	const { history } = drawRun({ seed, durationMs, weather, ...(given && { history: given }) });
	return [...history, ...faults].sort((a, b) => a.at - b.at);
}

/** The simulator options of a run. */
export function simulateOptions(run: Run): SimulateOptions {
	const { seed, durationMs, weather, host } = run;
	return { seed, durationMs, weather, history: historyOf(run), host };
}

/**
 * Runs to the end, to `untilMs`, or until stopped; in the last two cases the report is not `complete`. `journal` records
 * one node, `record` the data for a playback.
 */
export async function measure(
	run: Run,
	stop: AbortSignal,
	show: (progress: SimProgress) => void,
	journal?: ViewJournal,
	record?: SimRecord,
): Promise<Measured> {
	const { host, checks, untilMs = Number.POSITIVE_INFINITY } = run;
	const startedAt = performance.now();
	let observer: Statistics | undefined;
	const steps = simulation({
		...simulateOptions(run),
		...(checks && { checks }),
		observe: (cluster) => {
			observer = new Statistics(cluster);
			if (journal) cluster.observe(journal.observe(cluster));
			if (record) cluster.observe(record.observe(cluster));
			return observer;
		},
	});
	const report = await runInSlices(steps, (progress) => {
		show(progress);
		return !stop.aborted && progress.now < untilMs;
	});
	const statistics = (observer as Statistics).finish();
	return {
		report,
		statistics,
		summary: summarize(report, statistics, host),
		wallMs: performance.now() - startedAt,
	};
}

/** Runs a generator and yields to the event loop after each step; `step` decides whether to continue. */
export async function runInSlices<P, R>(
	steps: Generator<P, R, boolean | undefined>,
	step: (progress: P) => boolean,
): Promise<R> {
	for (let at = steps.next(); ;) {
		if (at.done) return at.value;
		const goOn = step(at.value);
		await nextTurn();
		at = steps.next(goOn);
	}
}
