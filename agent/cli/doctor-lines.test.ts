// Formatting of the doctor's report: passed and failed checks.

import { describe, expect, it } from 'vitest';
import type { CheckReport, DoctorReport } from '../../src/serve/doctor/index.ts';
import { doctorLines } from './doctor-lines.ts';
import { Terminal } from './terminal.ts';

const sink = { write: () => undefined };
const terminal = new Terminal({ env: { LANG: 'C.UTF-8' }, stdout: sink, stderr: sink, utc: true });

function check(id: CheckReport['id'], result: CheckReport['result'], fields: Partial<CheckReport> = {}): CheckReport {
	return { id, result, text: 'text', why: null, try: [], data: {}, ...fields };
}

function report(...checks: CheckReport[]): DoctorReport {
	return { schema: 1, self: 'a', ok: true, tookMs: 3_200, checks };
}

describe('doctorLines', () => {
	it('prints one line for a passed check', () => {
		expect(doctorLines(report(check('mtu', 'pass'), check('dns', 'skip', { text: 'not used' })), terminal)).toEqual([
			'● mtu         text',
			'○ dns         not used',
		]);
	});

	it('prints the reason and hints of a failed check, indented', () => {
		const failing = check('udp-in', 'fail', { why: 'One way only.', try: ['an ingress rule', 'or NAT'] });
		expect(doctorLines(report(failing), terminal)).toEqual([
			'✕ udp-in      text',
			'              One way only.',
			'              try: an ingress rule',
			'                   or NAT',
		]);
	});

	it('formats timestamps and escapes control characters', () => {
		const text = 'stalled until 2026-11-22T14:02:32.004Z, says \x1b[2Jlongbow';
		expect(doctorLines(report(check('clock', 'warn', { text })), terminal)).toEqual([
			'◐ clock       stalled until 14:02:32.004, says \\x1b[2Jlongbow',
		]);
	});
});
