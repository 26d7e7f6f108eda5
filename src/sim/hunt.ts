// Seed search: runs random fault profiles until an invariant is violated or a limit is reached.

import { Guarantees, type WeatherClass } from './checkers/index.ts';
import { type Shrunk, shrink } from './shrink.ts';
import { type SimProgress, type SimReport, type SimulateOptions, simulation } from './simulate.ts';

const HOUR_MS = 3_600_000;

/** Options of a seed search: the first seed and the stop conditions. */
export interface HuntOptions extends Omit<SimulateOptions, 'seed' | 'onProgress'> {
	/** The first of the consecutive seeds. Default 1. */
	readonly seed?: number;
	/** Maximum number of runs. Unlimited by default. */
	readonly runs?: number;
	/** Return true to stop the search. Polled between runs and while shrinking. */
	readonly isOver?: () => boolean;
	/** Called after each run. */
	readonly onRun?: (report: SimReport, soFar: HuntReport) => void;
	/** Stop after this many failing runs. Default 1. */
	readonly mostFailures?: number;
	/** Whether failures are shrunk. Default true. */
	readonly shrink?: boolean;
}

/** Totals of all runs in one fault class. */
export interface HuntClass {
	runs: number;
	/** Initial hosts times simulated hours: the denominator for false death rates. */
	hostHours: number;
	falseDeaths: number;
	falseSuspicions: number;
}

/** A run that violated an invariant, and its minimized version. */
export interface Failure {
	readonly report: SimReport;
	readonly shrunk: Shrunk | undefined;
}

/** The accumulated results of a seed search. */
export interface HuntReport {
	runs: number;
	simulatedMs: number;
	packets: number;
	readonly classes: Readonly<Record<WeatherClass, HuntClass>>;
	/** The convergence time of each run that converged. Sorted when the search ends. */
	readonly convergedMs: number[];
	readonly failures: Failure[];
}

/** Searches consecutive seeds for a violation. Yields about once per simulated second; call `next(false)` to stop. */
export function* hunting(options: HuntOptions = {}): Generator<SimProgress, HuntReport, boolean | undefined> {
	const { runs = Number.POSITIVE_INFINITY, isOver = () => false, mostFailures = 1, ...others } = options;
	const { seed = 1, shrink: shrinks = true, onRun, ...rest } = others;
	const total = newReport();
	for (let i = 0; i < runs && total.failures.length < mostFailures && !isOver(); i++) {
		const run: SimulateOptions = { ...rest, seed: seed + i };
		const report = yield* simulation(run);
		if (!report.complete && report.violations.length === 0) break;
		count(total, report, new Guarantees(report.weather, report.history, rest.host ?? {}).weatherClass);
		if (report.violations.length > 0) {
			total.failures.push({ report, shrunk: shrinks ? shrink(run, { isOver }) : undefined });
		}
		onRun?.(report, total);
		if (!report.complete) break;
	}
	total.convergedMs.sort((a, b) => a - b);
	return total;
}

function newReport(): HuntReport {
	const none = (): HuntClass => ({ runs: 0, hostHours: 0, falseDeaths: 0, falseSuspicions: 0 });
	const classes = { mild: none(), gray: none(), rough: none(), parted: none() };
	return { runs: 0, simulatedMs: 0, packets: 0, classes, convergedMs: [], failures: [] };
}

function count(total: HuntReport, report: SimReport, weatherClass: WeatherClass): void {
	total.runs++;
	total.simulatedMs += report.simulatedMs;
	total.packets += report.packets;
	if (report.convergedMs !== undefined) total.convergedMs.push(report.convergedMs);
	const kind = total.classes[weatherClass];
	kind.runs++;
	kind.hostHours += (report.weather.nodes * report.simulatedMs) / HOUR_MS;
	kind.falseDeaths += report.falseDeaths;
	kind.falseSuspicions += report.falseSuspicions;
}
