// Formats times of day in local time or UTC.

/** Formats an instant, given in milliseconds since 1970. */
export interface Clock {
	/** `14:02` format. */
	minute(ms: number): string;
	/** `14:02:34` format. */
	second(ms: number): string;
	/** `14:02:32.004` format. */
	milli(ms: number): string;
	/** `2026-11-22 14:02:32.004` format. */
	full(ms: number): string;
}

/** A clock in local time, or in UTC. */
export function clock(utc: boolean): Clock {
	const milli = (ms: number): string => stamp(ms, utc).slice(11, 23);
	return {
		minute: (ms) => milli(ms).slice(0, 5),
		second: (ms) => milli(ms).slice(0, 8),
		milli,
		full: (ms) => stamp(ms, utc).slice(0, 23).replace('T', ' '),
	};
}

function stamp(ms: number, utc: boolean): string {
	const shiftMs = utc ? 0 : new Date(ms).getTimezoneOffset() * 60_000;
	return new Date(ms - shiftMs).toISOString();
}
