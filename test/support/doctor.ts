// Runs the doctor and reads its report.

import type { DoctorReport } from '../../src/serve/doctor/index.ts';
import { type CliResult, cli } from './cli.ts';

export type CheckReport = DoctorReport['checks'][number];

/** Runs `doctor --json` with `args` and returns the report, even if checks fail. */
export async function examine(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<DoctorReport> {
	return reportOf(await cli(['doctor', '--json', ...args], { env }));
}

/** Parses a report. @throws {Error} with the command's stderr if it printed none. */
export function reportOf({ code, out, err }: CliResult): DoctorReport {
	if (out === '') throw new Error(`doctor ended with ${code}: ${err}`);
	return JSON.parse(out);
}

/** One check of a report. @throws {Error} if it was not run. */
export function checkOf({ checks }: DoctorReport, id: string): CheckReport {
	const found = checks.find((check) => check.id === id);
	if (!found) throw new Error(`no check ${id} among ${checks.map((check) => check.id)}`);
	return found;
}

/** The names of the checks with this result. */
export function those({ checks }: DoctorReport, result: CheckReport['result']): readonly string[] {
	return checks.flatMap((check) => (check.result === result ? [check.id] : []));
}
