// Calculates the start time of a member from its incarnation: seconds since 2020 at the start, plus one per refutation.

import { INCARNATION_ZERO_MS } from '../swim/index.ts';

/** Milliseconds since 1970, plus one second per refutation. Only for longbow-mesh members; others start at incarnation 1. */
export function startedAtMs(incarnation: number): number {
	return INCARNATION_ZERO_MS + incarnation * 1_000;
}
