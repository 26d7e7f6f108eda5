// Reformats the node's terminal-style text for the page.

import type { Clock } from '../../src/base/index.ts';

const RFC3339 = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g;
const DURATION = /(?<![\w.:-])(?:\d+(?:\.\d+)?(?:ms|[dhms]))+(?![\w-])/g;
const PERCENT = /(\d)%/g;
const UNITS: Readonly<Record<string, string>> = { m: 'min' };

/** Converts `100ms` to `100 ms`, and `2026-11-22T14:02:32.004Z` to `14:02:32.004`. */
export function pageText(text: string, times: Clock): string {
	return text
		.replace(PERCENT, '$1 %')
		.replace(RFC3339, (time) => times.milli(Date.parse(time)))
		.replace(DURATION, (duration) =>
			duration.replace(/(\d)(ms|[dhms])(?=(\d?))/g, (_, digit: string, unit: string, more: string) => {
				const word = UNITS[unit] ?? unit;
				return `${digit} ${word}${more === '' ? '' : ' '}`;
			}),
		);
}

/** Capitalizes the first letter. */
export function capital(text: string): string {
	return text.charAt(0).toUpperCase() + text.slice(1);
}
