// Prints the result of a run: random choices, both phases, measurements and violations.

import { durationText, plural } from '../../src/base/index.ts';
import {
	type Fault,
	type SimSummary,
	type SummaryRow,
	simTimeText,
	type Violation,
	weatherText,
} from '../../src/sim/index.ts';
import { GLYPHS, type Terminal } from '../cli/terminal.ts';
import type { SimRequest } from './flags.ts';
import type { Measured } from './measure.ts';
import { bar, packetsText, speedText } from './progress.ts';

const EVIDENCE_MAX = 20;

/** Printed before the run, with the seed, so that even an interrupted run can be repeated. */
export function printHeader(
	{ seed, weather, weatherName, durationMs }: SimRequest,
	history: readonly Fault[],
	terminal: Terminal,
): void {
	terminal.out(
		`seed ${seed}   ${plural(weather.nodes, 'node')}   ${durationText(durationMs)} simulated   ${weatherName}`,
	);
	terminal.out(`network  ${weatherText(weather, history)}`);
	terminal.out('');
}

export function printResult(measured: Measured, request: SimRequest, terminal: Terminal): void {
	const { report, summary } = measured;
	for (const line of phaseLines(measured)) terminal.out(line);
	terminal.out('');
	for (const line of rowLines(summary.rows, terminal)) terminal.out(line);
	terminal.out('');
	for (const violation of report.violations.slice(0, 3)) {
		for (const line of violationLines(violation, request.again, terminal)) terminal.out(line);
	}
	const more = report.violations.length - 3;
	if (more > 0) terminal.out(`  and ${plural(more, 'violation')} more; --json has them all`);
	terminal.out(verdictLine(summary, measured.wallMs, request.again));
}

function phaseLines({ report, wallMs }: Measured): string[] {
	const { simulatedMs, durationMs, packets, violations, convergedMs, boundMs, complete } = report;
	const safetyMs = Math.min(simulatedMs, durationMs);
	const figures = `${speedText(simulatedMs, wallMs)}   ${packetsText(packets)}   ${plural(violations.length, 'violation')}`;
	const lines = [`safety   ${bar(safetyMs / durationMs)}  ${durationText(safetyMs)}   ${figures}`];
	if (complete) {
		const healed =
			convergedMs === undefined
				? 'members still disagree'
				: `healed: all members agreed after ${durationText(convergedMs)}`;
		lines.push(`liveness ${bar(1)}  ${healed} (bound ${durationText(boundMs)})`);
	} else lines.push('liveness not checked: the run was stopped early');
	return lines;
}

/** Aligned measurements with their limits and `ok`. */
function rowLines(rows: readonly SummaryRow[], terminal: Terminal): string[] {
	const width = Math.max(...rows.map(({ name }) => name.length));
	const lines = rows.map((row) => ({ row, text: rowText(row) }));
	const widest = Math.max(...lines.map(({ text }) => text.length));
	return lines.map(({ row, text }) => {
		const line = `${row.name.padEnd(width)}   ${text.padEnd(widest)}   `;
		if (row.ok === true && row.measured?.count !== 0) return `${line}ok`;
		if (row.ok === false) return line + terminal.paint('over', 'boldYellow');
		return line.trimEnd();
	});
}

function rowText({ measured, text, boundMs }: SummaryRow): string {
	const bound = boundMs === undefined ? '' : `bound ${durationText(boundMs)}`;
	if (!measured) return [text, bound].filter(Boolean).join('   ');
	if (measured.count === 0) return 'did not happen';
	const time = (label: string, ms: number | null): string => `${label} ${durationText(ms ?? 0).padEnd(6)}`;
	return [time('p50', measured.p50Ms), time('p99', measured.p99Ms), time('max', measured.maxMs), bound]
		.join('  ')
		.trimEnd();
}

/** The violation, its evidence, and the command that reproduces it. */
export function violationLines(
	{ invariant, at, hosts, text, evidence }: Violation,
	again: string,
	terminal: Terminal,
): string[] {
	const shown = evidence.slice(0, EVIDENCE_MAX).map((line) => `  ${line}`);
	const until = Math.ceil((at + 1) / 100) / 10;
	return [
		`${terminal.paint(GLYPHS.dead, 'red')} invariant ${invariant} broken at ${simTimeText(at)}: ${text}`,
		...shown,
		...(evidence.length > shown.length ? [`  and ${evidence.length - shown.length} more lines`] : []),
		`  repeat: ${again} --until ${until}s`,
		...replayLines(hosts, `${again} --until ${until}s`),
		'',
	];
}

/** The affected node comes first, the member that it is about second. */
function replayLines([view, member]: readonly string[], again: string): string[] {
	if (view === undefined) return [];
	return [`  replay: ${again} --out run.lbj --view ${view} && longbow-mesh replay run.lbj --why ${member ?? view}`];
}

function verdictLine({ ok, verdict }: SimSummary, wallMs: number, again: string): string {
	const outcome = ok ? verdict : 'The run failed.';
	return `${outcome}   ${durationText(wallMs)}   same seed, same run: ${again}`;
}
