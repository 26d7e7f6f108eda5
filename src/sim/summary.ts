// Summarizes a run by comparing its measurements with the expected bounds.

import { durationText, plural } from '../base/index.ts';
import { type Config, resolveConfig, suspicionMinMs } from '../swim/index.ts';
import type { HostOptions } from './cluster.ts';
import type { SimReport } from './simulate.ts';
import type { Quantiles } from './statistics/sample.ts';
import type { RunStatistics } from './statistics.ts';

/** One measurement in a summary, with its bound if it has one. */
export interface SummaryRow {
	readonly name: string;
	/** The measured durations. Absent in rows that have `text`. */
	readonly measured?: Quantiles;
	readonly boundMs?: number;
	/** The value as text, for measurements other than durations. */
	readonly text?: string;
	/** Whether the bound was met; null if nothing was measured or no bound applies to this fault profile. */
	readonly ok: boolean | null;
}

/** The overall result of a run and its key measurements. */
export interface SimSummary {
	/** True if no invariant was violated and the cluster converged in time. */
	readonly ok: boolean;
	/** The result in one sentence. */
	readonly verdict: string;
	readonly rows: readonly SummaryRow[];
}

/** Compares the measurements of a run with the bounds for its configuration and fault profile. */
export function summarize(report: SimReport, statistics: RunStatistics, host: HostOptions = {}): SimSummary {
	const bounds = detectionBounds(resolveConfig({ ...host, name: 'bounds' }), report.weather.nodes);
	const { detection, routes, dissemination, join, quietLoad, load } = statistics;
	const measured = (name: string, quantiles: Quantiles, boundMs?: number): SummaryRow => {
		const within = boundMs === undefined || quantiles.maxMs === null ? null : quantiles.maxMs <= boundMs;
		return {
			name,
			measured: quantiles,
			...(boundMs !== undefined && { boundMs }),
			ok: within === false && !report.promisesNoFalseDeath ? null : within,
		};
	};
	const rows: SummaryRow[] = [
		measured('crash to first suspect', detection.firstSuspect, bounds.firstSuspectMs),
		measured('crash to avoided, all', routes.avoidedAll),
		measured('crash to dead, all', detection.deadAll, bounds.deadAllMs),
		measured('new tags to all', dissemination),
		measured('start to known by all', join),
		{ name: 'false suspicions', text: String(report.falseSuspicions), ok: null },
		{ name: 'false failovers', text: `${Number(routes.falseFailovers.toPrecision(3))} per node and minute`, ok: null },
		{ name: 'false deaths', text: String(report.falseDeaths), ok: falseDeathsOk(report) },
		{ name: 'load per node', text: loadText(quietLoad.bytesPerNodePerS === null ? load : quietLoad), ok: null },
	];
	if (report.complete) rows.push(convergence(report));
	const ok = report.violations.length === 0 && (!report.complete || report.convergedMs !== undefined);
	return { ok, verdict: verdictOf(report, ok), rows };
}

/**
 * Bounds for crash detection under mild faults. Every member probes the crashed one within 2n − 1 periods (SWIM §4.3),
 * and the chance that none does within 12 periods is e^-12 (§3.1); the probe takes one more period to fail. Death in
 * all views adds the suspicion timeout and seven periods for confirmations and gossip.
 */
export function detectionBounds(config: Config, nodes: number): { firstSuspectMs: number; deadAllMs: number } {
	const firstSuspectMs = (Math.min(2 * nodes - 1, 12) + 1) * config.protocolPeriodMs;
	const deadAllMs = Math.ceil(firstSuspectMs + suspicionMinMs(config, nodes) + 7 * config.protocolPeriodMs);
	return { firstSuspectMs, deadAllMs };
}

function falseDeathsOk({ falseDeaths, promisesNoFalseDeath, violations }: SimReport): boolean | null {
	if (falseDeaths === 0) return true;
	return promisesNoFalseDeath && violations.some(({ checker }) => checker === 'false-deaths') ? false : null;
}

function convergence({ convergedMs, boundMs }: SimReport): SummaryRow {
	const text =
		convergedMs === undefined ? 'not within the bound' : `all views equal after ${durationText(convergedMs)}`;
	return { name: 'healed', text, boundMs, ok: convergedMs !== undefined };
}

function loadText({ bytesPerNodePerS, packetsPerNodePerS }: RunStatistics['load']): string {
	if (bytesPerNodePerS === null || packetsPerNodePerS === null) return 'no node ran';
	return `${Math.round(bytesPerNodePerS)} B/s and ${packetsPerNodePerS.toFixed(1)} packets/s out`;
}

function verdictOf(report: SimReport, ok: boolean): string {
	const { weather, violations, convergedMs, complete } = report;
	const nodes = plural(weather.nodes, 'node');
	const [first] = violations;
	if (first) return `invariant ${first.invariant} broken at ${simTimeText(first.at)}: ${first.text}`;
	if (!complete) return `${nodes} behaved until ${simTimeText(report.simulatedMs)}, where the run was ended`;
	if (!ok || convergedMs === undefined) {
		return `${nodes} did not converge within ${durationText(report.boundMs)} after the faults had ended`;
	}
	return `${nodes} behaved.`;
}

/** Formats a simulated time with millisecond precision: `4m12.080s`. */
export function simTimeText(ms: number): string {
	const minutes = Math.floor(ms / 60_000);
	const seconds = ((ms - minutes * 60_000) / 1000).toFixed(3);
	return minutes > 0 ? `${minutes}m${seconds.padStart(6, '0')}s` : `${seconds}s`;
}
