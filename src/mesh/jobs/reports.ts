// The warnings about jobs: one for all jobs with the same problem, and safe to print whatever their keys are.

import { listText, printable, textStart, type WarningCode } from '../../base/index.ts';
import { type JobStatus, jobAdvice } from '../../status/index.ts';
import type { Instant } from '../../swim/index.ts';
import type { Scope } from '../runtime/scope.ts';
import { ERROR_LENGTH_MAX, type Failure } from './notes.ts';

/** A job that should run is reported after this time, and so is an aborted run that has not returned. */
export const IDLE_MS = 25_000;

const LISTED_MAX = 20;
const KEY_LENGTH_MAX = 200;

/** Why a job does not run. */
export interface Wait {
	readonly reason: NonNullable<JobStatus['reason']>;
	readonly detail: string;
}

/** A warning about jobs, whose keys are listed between `before` and `after`. */
export interface Report {
	readonly code: WarningCode;
	readonly before: string;
	readonly after: string;
}

/** Why a node may not run jobs. */
export function notReady({ isHeld }: { readonly isHeld: boolean }): Wait {
	return {
		reason: 'not-ready',
		detail: isHeld ? 'this node has had no peer yet (holdJobs)' : 'this node is not ready',
	};
}

export const STUCK: Report = {
	code: 'MESH_JOB_STUCK',
	before: 'this node has aborted',
	after: ` ${IDLE_MS / 1_000} s ago, but the run has not returned, and can block the next one; give its I/O a timeout`,
};

export const FOREIGN_OWNER: Report = {
	code: 'MESH_JOB_FOREIGN_OWNER',
	before: 'a member that does not announce longbow-mesh owns',
	after:
		', and an agent of Serf or Consul runs no jobs; give your processes a tag, and register jobs with mesh.group(tags)',
};

export interface Labelled {
	readonly label: string;
}

export class Reports {
	readonly #pending = new Map<string, Report & { readonly jobs: Labelled[] }>();

	add(job: Labelled, report: Report): void {
		const id = report.code + report.before + report.after;
		const entry = this.#pending.get(id) ?? { ...report, jobs: [] };
		entry.jobs.push(job);
		this.#pending.set(id, entry);
	}

	flush(scope: Scope): void {
		for (const [id, { code, before, jobs, after }] of this.#pending) {
			this.#pending.delete(id);
			scope.warn(code, `${before} ${jobsText(jobs)}${after}`);
		}
	}
}

export function notRunning({ reason, detail }: Wait): Report {
	const advice = jobAdvice(reason);
	return { code: 'MESH_JOB_NOT_RUNNING', before: 'no reachable member runs', after: `: ${detail}; ${advice}` };
}

/** Describes a failure on this node, in the form in which it is sent to the other members. */
export function failureOf({ scope, name }: { scope: Scope; name: string }, since: Instant, error: string): Failure {
	const start = textStart(error, ERROR_LENGTH_MAX);
	return { since: Math.round(scope.runtime.clock.wallMs(since)), member: name, error: start };
}

export function namesText(names: readonly string[]): string {
	return listText(names.map(keyText), LISTED_MAX);
}

export function jobsText(jobs: readonly Labelled[]): string {
	return `the ${jobs.length === 1 ? 'job' : 'jobs'} ${namesText(jobs.map(({ label }) => label))}`;
}

/** Keys often come from users, and must not forge lines of a log or control a terminal. */
export function keyText(key: string): string {
	return printable(key.length > KEY_LENGTH_MAX ? `${textStart(key, KEY_LENGTH_MAX)}…` : key);
}
