// Formats numbers for display: 0.8 ms, 3.1 s, 2 d 7 h, 1.9 KB/s, 4.33 %, 2,989.

import { MINUTE_MS, SECOND_MS, twoUnits } from './duration.ts';

/** Formats a round-trip time, with one decimal below 10 ms. */
export function msText(ms: number): string {
	if (ms >= SECOND_MS) return spanText(ms);
	return `${ms < 9.95 ? ms.toFixed(1) : Math.round(ms)} ms`;
}

/** Formats a countdown, with tenths of a second below one minute. */
export function leftText(ms: number): string {
	const remainingMs = Math.max(0, ms);
	return remainingMs < MINUTE_MS ? `${(remainingMs / SECOND_MS).toFixed(1)} s` : spanText(remainingMs);
}

/** Rounds a time down to a whole second, so that all displayed ages change together. */
export function wholeSecond(nowMs: number): number {
	return Math.floor(nowMs / SECOND_MS) * SECOND_MS;
}

/** Formats an age, rounded down to seconds: *41 s*, *2 d 7 h*. */
export function ageText(ms: number): string {
	return ms < MINUTE_MS ? `${Math.max(0, Math.floor(ms / SECOND_MS))} s` : spanText(ms);
}

/** How long ago something was: `just now`, `12 s ago`. */
export function agoText(ms: number): string {
	return ms < SECOND_MS ? 'just now' : `${ageText(ms)} ago`;
}

/** Formats a duration with at most two units. */
export function spanText(durationMs: number): string {
	const ms = Math.max(0, durationMs);
	if (ms < 10 * SECOND_MS) return `${(Math.floor(ms / 100) / 10).toFixed(1)} s`;
	if (ms < MINUTE_MS) return `${Math.floor(ms / SECOND_MS)} s`;
	return twoUnits(ms, 'min', ' ');
}

/** Bytes per second: `1.2 KB/s`. */
export function rateText(bytesPerSecond: number): string {
	return `${bytesText(bytesPerSecond)}/s`;
}

/** A size: `1.2 KB`. */
export function bytesText(bytes: number): string {
	const units = ['B', 'KB', 'MB', 'GB'] as const;
	let value = bytes;
	let unit = 0;
	while (value >= 999.5 && unit < units.length - 1) {
		value /= 1_000;
		unit++;
	}
	return `${unit === 0 || value >= 99.5 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

/**
 * Formats a percentage with three significant digits, or two for very small values: *10.4 %*, *4.33 %*, *0.244 %*,
 * *0.00012 %*.
 */
export function percentText(share: number): string {
	const percent = share * 100;
	if (percent === 0) return '0 %';
	if (percent >= 9.95) return `${percent.toFixed(1)} %`;
	if (percent >= 0.0995) return `${percent.toFixed(percent >= 0.995 ? 2 : 3)} %`;
	const decimals = Math.min(8, 1 - Math.floor(Math.log10(percent)));
	return `${percent.toFixed(decimals)} %`;
}

/** Formats a fraction as a percentage with two significant digits: `3%`, `0.25%`. */
export function roughPercent(share: number): string {
	return `${Number((share * 100).toPrecision(2))}%`;
}

/** A whole number with commas: `12,345`. */
export function countText(count: number): string {
	// Locale formatting is a hundred times slower, and this runs on every render.
	return String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Formats a count with its noun: `1 member`, `24 members`. */
export function plural(count: number, one: string, many = `${one}s`): string {
	return `${countText(count)} ${count === 1 ? one : many}`;
}

/** `once`, `2 times`. */
export function timesText(count: number): string {
	return count === 1 ? 'once' : `${countText(count)} times`;
}

/** Lists up to `max` items, or else the first ones and the number of the rest: `a, b, c and 7 more`. */
export function listText(items: readonly string[], max = 4): string {
	if (items.length <= max) return items.join(', ');
	return `${items.slice(0, max - 1).join(', ')} and ${countText(items.length - max + 1)} more`;
}

/** A local health score: `0 (best)`, `4 (worst: 7)`. */
export function scoreText(score: number, worst: number): string {
	return score === 0 ? '0 (best)' : `${score} (worst: ${worst})`;
}
