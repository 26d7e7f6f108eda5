// Conversion to wall-clock time, and the initial incarnation.

import { afterEach, expect, it, vi } from 'vitest';
import { startIncarnation, systemClock } from './clock.ts';

afterEach(() => {
	vi.restoreAllMocks();
	vi.useRealTimers();
});

it('converts a monotonic time to wall-clock time', () => {
	vi.useFakeTimers({ now: Date.UTC(2026, 0, 1) });
	const clock = systemClock();
	const instant = clock.now();
	vi.advanceTimersByTime(5_000);
	expect(clock.wallMs(instant)).toBe(Date.UTC(2026, 0, 1));
	expect(clock.wallMs(clock.now())).toBe(Date.UTC(2026, 0, 1) + 5_000);
});

it('follows a wall clock that is set', () => {
	vi.useFakeTimers({ now: Date.UTC(2026, 0, 1) });
	const clock = systemClock();
	const instant = clock.now();
	vi.setSystemTime(Date.UTC(2026, 0, 2));
	expect(clock.wallMs(instant)).toBe(Date.UTC(2026, 0, 2));
});

it.each([[[-800]], [[101]], [[-101]], [[39, -101]], [[-30, -30]]])(
	'follows steps of the wall clock by %j ms',
	(steps) => {
		vi.useFakeTimers({ now: Date.UTC(2026, 0, 1) });
		const clock = systemClock();
		for (const ms of steps) {
			vi.setSystemTime(Date.now() + ms);
			clock.wallMs(clock.now());
		}
		expect(clock.wallMs(clock.now())).toBe(Date.now());
	},
);

it('does not follow the rounding errors of a coarse wall clock', () => {
	vi.useFakeTimers({ now: Date.UTC(2026, 0, 1) });
	const clock = systemClock();
	const instant = clock.now();
	vi.setSystemTime(Date.now() - 16);
	expect(clock.wallMs(instant)).toBe(Date.UTC(2026, 0, 1));
});

it.each(['before', 'after'])('takes no pause of the process just %s it reads the wall clock for a step', (when) => {
	vi.useFakeTimers({ now: Date.UTC(2026, 0, 1) });
	const clock = systemClock();
	const instant = clock.now();
	const { now } = Date;
	vi.spyOn(Date, 'now').mockImplementationOnce(() => {
		const early = now();
		vi.advanceTimersByTime(300);
		return when === 'before' ? now() : early;
	});
	expect(clock.wallMs(instant)).toBe(Date.UTC(2026, 0, 1));
});

it('takes no rounding error of the uptime for a suspension', () => {
	vi.useFakeTimers({ now: Date.UTC(2026, 0, 1) });
	const errors = [-900, 0];
	const clock = systemClock(() => performance.now() + errors.shift()!);
	const instant = clock.now();
	vi.advanceTimersByTime(10);
	vi.setSystemTime(Date.now() + 900);
	expect(clock.wallMs(clock.now()) - clock.wallMs(instant)).toBe(10);
});

it('keeps earlier times when the host was suspended', () => {
	const start = Date.UTC(2026, 0, 1);
	const hour = 3_600_000;
	vi.useFakeTimers({ now: start });
	let suspendedMs = 0;
	const clock = systemClock(() => performance.now() + suspendedMs);
	const before = clock.now();
	vi.advanceTimersByTime(5_000);
	clock.now();
	// The monotonic clock stands still meanwhile.
	vi.setSystemTime(Date.now() + hour);
	suspendedMs += hour;
	vi.advanceTimersByTime(10);
	const after = clock.now();
	expect(clock.wallMs(after)).toBe(start + hour + 5_010);
	expect(clock.wallMs(before)).toBe(start);
	// Setting the wall clock still moves all times.
	vi.setSystemTime(Date.now() + 60_000);
	expect(clock.wallMs(before)).toBe(start + 60_000);
});

it.each([
	[Date.UTC(2020, 0, 1, 0, 0, 5, 999), 5],
	[Date.UTC(2026, 10, 22), 217_468_800],
	// A clock that was reset. 0 is not a valid incarnation.
	[Date.UTC(1970, 0, 1), 1],
])('starts at %i ms with incarnation %i', (wallMs, incarnation) => {
	expect(startIncarnation(wallMs)).toBe(incarnation);
});

it('starts above the stored incarnation, unless that is implausibly far ahead of the clock', () => {
	const now = Date.UTC(2026, 10, 22);
	expect(startIncarnation(now, 217_468_900)).toBe(217_468_901);
	expect(startIncarnation(now, 2 ** 30)).toBe(217_468_800);
});
