// Formats lists of names and durations for the findings of the doctor.

import { durationText } from '../../status/index.ts';

/** The first names, and the number of further ones. */
export function someOf(names: readonly string[], most = 4): string {
	if (names.length <= most) return names.join(', ');
	return `${names.slice(0, most - 1).join(', ')} and ${names.length - most + 1} more`;
}

/** A round-trip time, with one decimal below 10 ms. */
export function rttText(ms: number): string {
	return ms < 10 ? `${ms.toFixed(1)}ms` : durationText(ms);
}
