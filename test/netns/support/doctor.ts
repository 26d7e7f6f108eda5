// Runs the doctor in a network namespace.

import { execFile } from 'node:child_process';
import { BINARY } from '../../support/cli.ts';
import { reportOf } from '../../support/doctor.ts';
import type { Host } from './namespaces.ts';

type Report = ReturnType<typeof reportOf>;

/** Runs the doctor on the host against its local agent. */
export function examine({ namespace }: Host, ...args: string[]): Promise<Report> {
	const command = ['netns', 'exec', namespace, process.execPath, BINARY, 'doctor', '--json', ...args];
	return new Promise((resolve, reject) => {
		execFile('ip', command, (error, out, err) => {
			const code = typeof error?.code === 'number' ? error.code : null;
			try {
				resolve(reportOf({ code: error ? code : 0, out, err }));
			} catch (failure) {
				reject(failure);
			}
		});
	});
}
