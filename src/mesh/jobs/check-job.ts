// Checks the arguments of `own`. A misspelled or unsupported quorum must never be ignored.

import { inspect } from 'node:util';
import type { Member } from '../../swim/index.ts';
import type { JobOptions } from '../group.ts';
import { supportsJobs } from './protocol.ts';

/** @throws {TypeError | RangeError} with the name and the value. */
export function checkJob(run: unknown, options: JobOptions, self: Member): void {
	if (typeof run !== 'function')
		throw new TypeError(`own: ${String(run)} is not a function, for example own('report', (signal) => …)`);
	if (typeof options !== 'object' || options === null)
		throw new TypeError(`own: ${inspect(options)} is not an object of options, for example { quorum: 3, retry: true }`);
	const { quorum, retry = false, ...rest } = options;
	const [unknown] = Object.keys(rest);
	if (unknown !== undefined) throw new TypeError(`own: unknown option ${unknown}; use quorum or retry`);
	if (typeof retry !== 'boolean') throw new TypeError(`retry: ${inspect(retry)} is not true or false`);
	if (quorum === undefined) return;
	if (typeof quorum !== 'number') throw new TypeError(`quorum: ${inspect(quorum)} is not a number`);
	if (!Number.isInteger(quorum) || quorum < 1)
		throw new RangeError(`quorum: ${quorum} is not a whole number of at least 1`);
	if (!supportsJobs(self)) {
		throw new TypeError(
			`quorum: ${quorum} is not supported with compat: 'serf' or extensions: false; remove that option of createMesh, or use a lock in a database`,
		);
	}
}
