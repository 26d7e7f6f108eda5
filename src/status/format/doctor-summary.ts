// The summary of the doctor's report, for the command and the dashboard.

import { plural } from '../../base/index.ts';

interface CheckResult {
	readonly id: string;
	readonly result: 'pass' | 'warn' | 'fail' | 'skip';
}

/** Names every check that has not passed. That includes the skipped ones, because they rule nothing out. */
export function doctorSummary(checks: readonly CheckResult[]): string {
	const idsOf = (result: CheckResult['result']): string[] =>
		checks.filter((check) => check.result === result).map(({ id }) => id);
	const passed = idsOf('pass').length;
	if (passed > 1 && passed === checks.length) return `All ${passed} checks pass.`;
	const [failed, warned, skipped] = [idsOf('fail'), idsOf('warn'), idsOf('skip')];
	const sentences: string[] = [];
	if (failed.length > 0)
		sentences.push(`${plural(failed.length, 'check fails', 'checks fail')}: ${failed.join(', ')}.`);
	if (warned.length > 0)
		sentences.push(`${plural(warned.length, 'check warns', 'checks warn')}: ${warned.join(', ')}.`);
	if (passed > 0) sentences.push(`${plural(passed, 'check passes', 'checks pass')}.`);
	if (skipped.length > 0) sentences.push(`Not checked: ${skipped.join(', ')}.`);
	return sentences.length > 0 ? sentences.join(' ') : 'No check has run.';
}
