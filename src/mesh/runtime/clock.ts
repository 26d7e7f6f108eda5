// The clock of a node: monotonic milliseconds, and their conversion to wall-clock time.

import { uptime } from 'node:os';
import { INCARNATION_ZERO_MS, type Instant } from '../../swim/index.ts';
import { monotonicMs } from '../../timers/index.ts';

export interface Clock {
	now(): Instant;
	/** Converts a time of this clock to milliseconds since 1970. */
	wallMs(instant: Instant): number;
}

/**
 * The wall clock is followed once it differs by more than this, and so after every step of twice the size. Following
 * rounding errors would make displayed times flicker.
 */
const WALL_CLOCK_SET_MS = 40;
/** Some systems report their uptime in whole seconds, so a shorter suspension counts as a step of the wall clock. */
const SUSPEND_MS_MIN = 1_000;
/** A reading of both clocks that takes longer was interrupted, and the interruption would look like a step. */
const READING_MS_MAX = 10;

/** Minimum interval between the wall-clock checks that `now` makes. */
const CHECK_MS = 1_000;
const SUSPENDS_MAX = 100;

/** The time from which an offset is valid. */
interface Span {
	readonly since: Instant;
	offset: number;
}

/**
 * The monotonic clock and the wall clock diverge in two cases. If the wall clock is set, all converted times shift. If
 * the host is suspended, which stops the monotonic clock but not the uptime, only later times shift.
 */
export function systemClock(uptimeMs: () => number = systemUptimeMs): Clock {
	const asleep = (): number => uptimeMs() - monotonicMs();
	const spans: Span[] = [{ since: Number.NEGATIVE_INFINITY, offset: Date.now() - monotonicMs() }];
	let slept = asleep();
	let checkedAt = monotonicMs();
	const check = (now: Instant): void => {
		const jump = Date.now() - now - spans.at(-1)!.offset;
		if (Math.abs(jump) > WALL_CLOCK_SET_MS) {
			if (monotonicMs() - now > READING_MS_MAX) return;
			const suspended = asleep() - slept || 0;
			slept += suspended;
			const isSuspend = suspended > SUSPEND_MS_MIN;
			if (isSuspend) spans.push({ since: checkedAt, offset: spans.at(-1)!.offset + suspended });
			if (spans.length > SUSPENDS_MAX) spans.shift();
			const set = isSuspend ? jump - suspended : jump;
			if (Math.abs(set) > WALL_CLOCK_SET_MS) for (const span of spans) span.offset += set;
		}
		checkedAt = now;
	};
	return {
		now() {
			const now = monotonicMs();
			if (now - checkedAt > CHECK_MS) check(now);
			return now;
		},
		wallMs(instant) {
			check(monotonicMs());
			const span = spans.findLast(({ since }) => instant > since) ?? spans[0]!;
			return Math.round(instant + span.offset);
		},
	};
}

/** NaN if the system call fails; a suspension then counts as a change of the wall clock. */
function systemUptimeMs(): number {
	try {
		return uptime() * 1_000;
	} catch {
		return Number.NaN;
	}
}

/**
 * How far a stored incarnation may be ahead of the clock, which can be wrong by years. A higher one was forced by forged
 * suspicions, and would leave too little room for further refutations.
 */
const SET_BACK_MAX = 2 ** 28;

/**
 * The first incarnation of a node: seconds since 2020, so that it is higher than those before a restart. `last` is the
 * stored incarnation of the previous process, which matters if the clock was set back.
 */
export function startIncarnation(wallMs: number, last = 0): number {
	const byClock = Math.max(1, Math.floor((wallMs - INCARNATION_ZERO_MS) / 1_000)) >>> 0;
	return last < byClock + SET_BACK_MAX ? Math.max(byClock, last + 1) : byClock;
}
