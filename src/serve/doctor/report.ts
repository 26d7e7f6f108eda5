// The report of the doctor, as returned by `doctor --json` and the action MeshDoctor.

import type { SettingFormat } from '../../status/index.ts';
import type { CheckId } from './context.ts';
import type { Finding, Result, Text } from './finding.ts';

export interface CheckReport {
	readonly id: CheckId;
	readonly result: Result;
	readonly text: string;
	/** What the result means; `null` if the text says everything. */
	readonly why: string | null;
	readonly try: readonly string[];
	readonly data: Readonly<Record<string, unknown>>;
}

export interface DoctorReport {
	readonly schema: 1;
	/** The examined node; `null` without an agent. */
	readonly self: string | null;
	/** No check failed; there can be warnings. */
	readonly ok: boolean;
	readonly tookMs: number;
	/** In the order of `CHECK_IDS`. */
	readonly checks: readonly CheckReport[];
}

/** Checks to run; absent = all. */
export interface DoctorRequest {
	readonly only?: readonly string[];
	/** The only member to check. */
	readonly peer?: string;
}

export function checkReport(id: CheckId, finding: Finding, format: SettingFormat): CheckReport {
	const { result, text, why = null, try: steps = [], data = {} } = finding;
	const render = (parts: Text): string =>
		[parts]
			.flat()
			.map((part) => (typeof part === 'string' ? part : format(part)))
			.join('');
	return { id, result, text: render(text), why, try: steps.map(render), data };
}

export function doctorReport(self: string | null, checks: readonly CheckReport[], startedAt: number): DoctorReport {
	const ok = checks.every(({ result }) => result !== 'fail');
	return { schema: 1, self, ok, tookMs: Math.round(performance.now() - startedAt), checks };
}
