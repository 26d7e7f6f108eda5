// Warns of the failed attempts of jobs. An outage that fails many jobs gets a summary, so that it does not flood the log.

import type { Scope } from '../runtime/scope.ts';
import { jobsText, type Labelled } from './reports.ts';

const PERIOD_MS = 10_000;
/** The most errors with a warning of their own in one period. A single job fails less often. */
const ERRORS_MAX = 5;

export class FailureLog {
	readonly #scope: Scope;
	/** The text of each error that has had a warning in this period, and its job. */
	readonly #warned = new Map<string, Labelled>();
	readonly #jobs = new Set<Labelled>();
	#attempts = 0;
	#latestError: unknown;

	constructor(scope: Scope) {
		this.#scope = scope;
	}

	/** Returns true if the failure goes into the summary, and so needs no warning of its own. */
	summarises(job: Labelled, text: string, error: unknown): boolean {
		const warned = this.#warned;
		const end = (): void => this.#endPeriod();
		if (warned.size === 0) this.#scope.after(PERIOD_MS, end, end);
		const first = warned.get(text);
		if (first ? first === job && this.#attempts === 0 : warned.size < ERRORS_MAX) {
			warned.set(text, job);
			return false;
		}
		this.#jobs.add(job);
		this.#attempts++;
		this.#latestError = error;
		return true;
	}

	#endPeriod(): void {
		const [jobs, attempts, error] = [[...this.#jobs], this.#attempts, this.#latestError];
		this.#warned.clear();
		this.#jobs.clear();
		this.#attempts = 0;
		this.#latestError = undefined;
		if (attempts === 0) return;
		const times = attempts === 1 ? 'once' : `${attempts} times`;
		const summary = `${jobsText(jobs)} also failed in the last ${PERIOD_MS / 1_000} s, ${times} in all`;
		this.#scope.warn(
			'MESH_LISTENER_FAILED',
			`${summary}; mesh.status.jobs has the errors of those that still fail`,
			error,
		);
	}
}
