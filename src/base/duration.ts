// Formats durations for the CLI and the logs: 640ms, 3.1s, 1m30s, 6d4h.

export const SECOND_MS = 1_000;
export const MINUTE_MS: number = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** At most two units; one decimal below a minute, whole milliseconds below a second. Negative durations become 0. */
export function durationText(durationMs: number): string {
	const ms = Math.max(0, Math.round(durationMs));
	if (ms < SECOND_MS) return `${ms}ms`;
	if (ms < MINUTE_MS - 50) return `${(ms / SECOND_MS).toFixed(1)}s`;
	return twoUnits(Math.round(ms / SECOND_MS) * SECOND_MS, 'm', '');
}

/** A round trip, with one decimal below 10 ms: `0.8ms`, `140ms`, `1.9s`; `-` if it was not measured. */
export function rttText(ms: number | null | undefined): string {
	if (ms === null || ms === undefined) return '-';
	return ms < 9.95 ? `${ms.toFixed(1)}ms` : durationText(ms);
}

/** A duration of at least a minute in its two largest units. `minute` is the symbol for minutes. */
export function twoUnits(ms: number, minute: string, separator: string): string {
	const format = (largeMs: number, large: string, smallMs: number, small: string): string => {
		const rest = Math.floor((ms % largeMs) / smallMs);
		return [Math.floor(ms / largeMs), large, ...(rest > 0 ? [rest, small] : [])].join(separator);
	};
	if (ms < HOUR_MS) return format(MINUTE_MS, minute, SECOND_MS, 's');
	return ms < DAY_MS ? format(HOUR_MS, 'h', MINUTE_MS, minute) : format(DAY_MS, 'd', HOUR_MS, 'h');
}
