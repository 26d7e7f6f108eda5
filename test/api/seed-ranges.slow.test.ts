// A few seeds of each search with uneven faults, and with large clusters.

import { expect, it } from 'vitest';
import { RANGE_SEEDS } from './fixed-seeds.ts';
import { KINDS, SEARCHES } from './searches.ts';

const CASES = KINDS.flatMap((kind) => (RANGE_SEEDS[kind] ?? []).map((seed) => [kind, seed] as const));

it.each(CASES)('the search --%s breaks no invariant with seed %i', async (kind, seed) => {
	await expect(SEARCHES[kind](seed)).resolves.toBeUndefined();
});
