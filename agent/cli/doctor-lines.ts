// Formats the doctor's report: one line per check; for problems also the reason and what to try.

import { durationText } from '../../src/base/index.ts';
import type { CheckReport, DoctorReport } from '../../src/serve/doctor/index.ts';
import { doctorSummary as summaryOf } from '../../src/status/index.ts';
import type { MemberState } from '../../src/swim/index.ts';
import { printable, type Terminal } from './terminal.ts';

const ID_WIDTH = 12;
const INDENT = ' '.repeat(2 + ID_WIDTH);

export function doctorLines(report: DoctorReport, terminal: Terminal): string[] {
	return report.checks.flatMap((check) => checkLines(check, terminal));
}

/** Such as `All 14 checks pass. Took 3.2s.`. */
export function doctorSummary({ checks, tookMs }: DoctorReport): string {
	return `${summaryOf(checks)} Took ${durationText(tookMs)}.`;
}

/** Check results use the symbols of the member states. */
const GLYPH_OF: Readonly<Record<CheckReport['result'], MemberState>> = {
	pass: 'alive',
	warn: 'suspect',
	fail: 'dead',
	skip: 'left',
};

function checkLines({ id, result, text, why, try: steps }: CheckReport, terminal: Terminal): string[] {
	const lines = [`${terminal.glyph(GLYPH_OF[result])} ${id.padEnd(ID_WIDTH)}${terminal.localTimes(printable(text))}`];
	if (why !== null) lines.push(`${INDENT}${terminal.localTimes(printable(why))}`);
	for (const [index, step] of steps.entries())
		lines.push(`${INDENT}${index === 0 ? 'try: ' : '     '}${printable(step)}`);
	return lines;
}
