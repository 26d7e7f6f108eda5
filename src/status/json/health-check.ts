// The tag in which an agent announces why the health check of its service fails.

import { type Member, WEIGHT_TAG } from '../../swim/index.ts';

/** Not reserved: it has a meaning only beside weight 0 and with the value of a `CheckFailure`. */
export const HEALTH_CHECK_TAG = 'health-check';

/** `http-503` is an HTTP status. */
export type CheckFailure = 'pending' | 'refused' | 'timeout' | 'error' | `http-${number}`;

const TEXTS: ReadonlyMap<string, string> = new Map([
	['pending', 'no success yet'],
	['refused', 'connection refused'],
	['timeout', 'timed out'],
	['error', 'connection or protocol error'],
]);

/** The failure that a member announces, if any. */
export function checkFailureOf(tags: Member['tags']): CheckFailure | undefined {
	const value = tags[HEALTH_CHECK_TAG];
	if (value === undefined || tags[WEIGHT_TAG] !== '0') return undefined;
	return TEXTS.has(value) || /^http-\d{3}$/.test(value) ? (value as CheckFailure) : undefined;
}

export function checkFailureText(failure: CheckFailure): string {
	return TEXTS.get(failure) ?? failure.replace('http-', 'HTTP status ');
}
