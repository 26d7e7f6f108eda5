// Formats a view digest as 16 hex digits. Two nodes with the same live members have the same digest.

import type { ViewDigest } from '../../swim/index.ts';

/** Formats a view digest as 16 hex digits. */
export function digestText(digest: ViewDigest): string {
	return hex32(digest.a) + hex32(digest.b);
}

function hex32(word: number): string {
	return (word >>> 0).toString(16).padStart(8, '0');
}
