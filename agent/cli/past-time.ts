// Parses a point in the past: a time of day, a full timestamp, or an age.

import { parseRfc3339, rfc3339 } from '../../src/base/index.ts';
import { duration, type Kind } from '../config/index.ts';

const AGES = duration(0, 3_650 * 86_400_000);
const CLOCK = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,3}))?)?$/;

/**
 * Milliseconds since 1970. A time of day means its last occurrence, in local time unless `utc`. `14:02:31` means the end of
 * that second, `14:02` the end of that minute, but never a time after now.
 */
export function pastTime(nowMs: number, utc: boolean): Kind<number> {
	const allowed = 'a time in the past, for example 14:02:31, 2026-11-22T14:02:31Z, or 10m for ten minutes ago';
	return {
		name: 'time',
		allowed,
		parse(text) {
			if (typeof text !== 'string') return { allowed };
			const age = AGES.parse(text);
			if ('value' in age) return { value: nowMs - age.value };
			const value = clockTime(text, nowMs, utc) ?? parseRfc3339(text);
			// The end of the current second is still in the future.
			return value === undefined || value - nowMs > 999 ? { allowed } : { value: Math.min(value, nowMs) };
		},
		format: rfc3339,
	};
}

export function isAge(text: unknown): boolean {
	return typeof text === 'string' && 'value' in AGES.parse(text);
}

function clockTime(text: string, nowMs: number, utc: boolean): number | undefined {
	const [whole, hour, minute, second, fraction] = CLOCK.exec(text) ?? [];
	if (whole === undefined) return undefined;
	const time = [Number(hour), Number(minute), Number(second ?? 0), Number((fraction ?? '').padEnd(3, '0'))] as const;
	const today = onDay(0, time, nowMs, utc);
	const first = today > nowMs ? onDay(1, time, nowMs, utc) : today;
	const unitMs = second === undefined ? 60_000 : fraction === undefined ? 1_000 : 1;
	return Math.min(first + unitMs - 1, nowMs);
}

/** The time of day, that many days before today. */
function onDay(
	daysAgo: number,
	time: readonly [hour: number, minute: number, second: number, ms: number],
	nowMs: number,
	utc: boolean,
): number {
	const now = new Date(nowMs);
	if (utc) return Date.UTC(now.getUTCFullYear(), now.getUTCMonth(), now.getUTCDate() - daysAgo, ...time);
	return new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo, ...time).getTime();
}
