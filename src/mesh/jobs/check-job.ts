// Checks the arguments of `own` and `schedule`. A misspelled or unsupported quorum must never be ignored.

import { inspect } from 'node:util';
import { excerpt, rejectUnknownOptions } from '../../base/index.ts';
import type { Member } from '../../swim/index.ts';
import type { JobOptions, ScheduleArguments } from '../api/group.ts';
import { durationOf } from '../arguments/duration.ts';
import { checkChannels } from '../arguments/needs-channels.ts';
import { isTime } from './notes.ts';
import { NEVER } from './protocol.ts';
import { nextDue } from './schedules/due-times.ts';

/** @throws {TypeError | RangeError} with the name and the value. */
export function checkJob(run: unknown, options: JobOptions, self: Member): void {
	if (typeof run !== 'function')
		throw new TypeError(`own: ${excerpt(String(run))} is not a function, for example own('consumer', (signal) => …)`);
	checkOptions('own', options, 'retry', 'false');
	const { quorum, retry = true } = options;
	if (typeof retry !== 'boolean') throw new TypeError(`retry: ${excerpt(inspect(retry))} is not true or false`);
	if (quorum === undefined) return;
	checkWhole('quorum', quorum);
	checkChannels(`quorum: ${quorum}`, self);
}

/**
 * Returns the arguments with their durations as numbers. Calls the function `when` once.
 * @throws {TypeError | RangeError} with the name and the value.
 */
export function checkSchedule(
	[key, given, run, options = {}]: ScheduleArguments,
	self: Member,
	wall: number,
): ScheduleArguments {
	const when = typeof given === 'function' ? given : periodOf(given);
	if (typeof run !== 'function')
		throw new TypeError(
			`schedule: ${excerpt(inspect(run))} is not a function, for example schedule('report', 60_000, () => …)`,
		);
	checkOptions('schedule', options, 'lateMs', '60_000');
	const { quorum, lateMs = NEVER } = options;
	if (quorum !== undefined) checkWhole('quorum', quorum);
	const checked = { quorum, lateMs: durationOf('lateMs', lateMs, 1, NEVER) };
	checkChannels('schedule', self);
	nextDue(when, wall);
	return [key, when, run, checked];
}

/** Does not use `durationOf`, because that would also convert a `Date`, and a period must be whole milliseconds. */
function periodOf(when: unknown): number {
	const period = typeof when === 'string' && Number(when) > 0 ? Number(when) : when;
	if (typeof period !== 'number') {
		throw new TypeError(
			`when: ${excerpt(inspect(when))} is not a period in milliseconds or a function; for a cron expression, pass (after) => new Cron(expression).nextRun(after)`,
		);
	}
	checkWhole('when', period);
	if (!isTime(period)) throw new RangeError(`when: ${period} is longer than the range of a Date`);
	return period;
}

/** `own` and `schedule` both take `quorum`, `signal` and one further option, whose name is `other`. */
function checkOptions(method: string, options: object, other: string, example: string): void {
	if (typeof options !== 'object' || options === null) {
		throw new TypeError(
			`${method}: ${excerpt(inspect(options))} is not an object of options, for example { quorum: 3, ${other}: ${example} }`,
		);
	}
	rejectUnknownOptions(method, options, ['quorum', other, 'signal']);
}

function checkWhole(name: string, value: unknown): void {
	if (typeof value !== 'number') throw new TypeError(`${name}: ${excerpt(inspect(value))} is not a number`);
	if (!Number.isInteger(value) || value < 1)
		throw new RangeError(`${name}: ${value} is not a whole number of at least 1`);
}
