// Types and formatting for the doctor report.

import type { MemberState } from '../../src/swim/index.ts';

export interface DoctorReport {
	readonly ok: boolean;
	readonly checks: readonly DoctorCheck[];
}

interface DoctorCheck {
	readonly id: string;
	readonly result: 'pass' | 'warn' | 'fail' | 'skip';
	readonly text: string;
	readonly why?: string | null;
	readonly try: readonly string[];
}

const GLYPHS: Readonly<Record<DoctorCheck['result'], MemberState>> = {
	pass: 'alive',
	warn: 'suspect',
	fail: 'dead',
	skip: 'left',
};

/** Returns the icon for a check result, matching the CLI. */
export function glyphOf(result: DoctorCheck['result']): MemberState {
	return GLYPHS[result];
}
