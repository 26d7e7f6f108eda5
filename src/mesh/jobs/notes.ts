// The parts of job messages that describe plans, runs and failures.

import { type DueTimeOutcome, OUTCOMES } from '../../status/index.ts';

/** The most runs that a node keeps of a schedule. */
export const RUNS_MAX = 5;
/** The most characters of an error that are passed on. */
export const ERROR_LENGTH_MAX = 200;
/** The latest time that a `Date` can hold. All times are milliseconds since 1970. */
export const TIME_MAX = 8.64e15;
const NAME_LENGTH_MAX = 255;

/** The due time that a process expects next. */
export interface Plan {
	/**
	 * The time that the planned due time follows: the latest due time, or the start of the schedule. The plan is obsolete
	 * once that time has changed.
	 */
	readonly after: number;
	/** `TIME_MAX` if the schedule has no further due time. */
	readonly dueAt: number;
	/** When the process registered the schedule. If plans differ, that of the latest registration wins. */
	readonly registeredAt: number;
}

/** What became of one due time. */
export interface Run {
	readonly dueAt: number;
	readonly runner?: string | undefined;
	/** `unknown` until the runner reports the outcome. */
	readonly outcome: DueTimeOutcome;
	/** True until the function is known to have returned. */
	readonly isActive?: boolean | undefined;
	readonly durationMs?: number | undefined;
	readonly merged?: number | undefined;
	/** Set if the schedule was removed before the call. Planning from this time yields the due time again. */
	readonly unstarted?: number | undefined;
}

export interface Failure {
	/** The first of the failures in a row. */
	readonly since: number;
	readonly member: string;
	readonly error: string;
}

/** The result of the latest run that has completed or failed. It decides whether the schedule is down. */
export interface Result {
	readonly dueAt: number;
	readonly failure?: Failure | undefined;
}

/** What a member knows of a schedule beyond its row. */
export interface Note {
	/** The sender has not registered the schedule. */
	readonly isAbsent?: true | undefined;
	readonly plan?: Plan | undefined;
	/** The newest first. */
	readonly runs?: readonly Run[] | undefined;
	readonly result?: Result | undefined;
	/** The latest due time whose run a member has reported as lost. */
	readonly lost?: number | undefined;
}

/** Whether a `Date` can hold it. */
export function isTime(ms: number): boolean {
	return Number.isSafeInteger(ms) && ms >= 0 && ms <= TIME_MAX;
}

/** Copies the known fields of a note from the network. @throws if it is malformed. */
export function readNote({ isAbsent, plan, runs, result, lost }: Note): Note {
	return {
		isAbsent: isAbsent === true || undefined,
		plan: optional(plan, readPlan),
		runs: runs?.slice(0, RUNS_MAX).map(readRun),
		result: optional(result, readResult),
		lost: optional(lost, time),
	};
}

/** @throws if it is malformed. */
export function readFailure({ since, member, error }: Failure): Failure {
	return { since: time(since), member: text(member, NAME_LENGTH_MAX), error: text(error, ERROR_LENGTH_MAX) };
}

function readPlan({ after, dueAt, registeredAt }: Plan): Plan {
	return { after: time(after), dueAt: time(dueAt), registeredAt: time(registeredAt) };
}

function readResult({ dueAt, failure }: Result): Result {
	return { dueAt: time(dueAt), failure: optional(failure, readFailure) };
}

function readRun({ dueAt, runner, outcome, isActive, durationMs, merged, unstarted }: Run): Run {
	return {
		dueAt: time(dueAt),
		runner: optional(runner, (name) => text(name, NAME_LENGTH_MAX)),
		outcome: OUTCOMES.includes(outcome) ? outcome : 'unknown',
		isActive: isActive === true || undefined,
		durationMs: optional(durationMs, time),
		merged: optional(merged, time),
		unstarted: optional(unstarted, time),
	};
}

function optional<T>(value: T | undefined, read: (value: T) => T): T | undefined {
	return value === undefined ? undefined : read(value);
}

function time(ms: number): number {
	if (!isTime(ms)) throw new RangeError('not a time');
	return ms;
}

function text(value: string, lengthMax: number): string {
	if (typeof value !== 'string' || value.length > lengthMax) throw new RangeError('not a short text');
	return value;
}
