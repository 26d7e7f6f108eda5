// Limits a list of seeds before any work is done for its entries.

import { DEFAULTS } from '../../swim/index.ts';
import type { MeshOptions } from '../api/mesh.ts';
import type { Scope } from '../runtime/scope.ts';

/** One source of seeds can use half of the address book. */
const KEPT = DEFAULTS.limits.bookAddresses / 2;
/** More than are kept, because some entries yield no address that the node can reach. */
export const SEEDS_MAX: number = DEFAULTS.limits.bookAddresses;

/** The first entries that differ. */
export function firstSeeds(seeds: readonly string[]): readonly string[] {
	const first = new Set<string>();
	for (const seed of seeds) if (first.add(seed).size === SEEDS_MAX) break;
	return [...first];
}

/** The options have not been checked yet. */
export function withFirstSeeds(options: MeshOptions): MeshOptions {
	const isLong = Array.isArray(options?.seeds) && options.seeds.length > SEEDS_MAX;
	return isLong ? { ...options, seeds: firstSeeds(options.seeds) } : options;
}

export function warnOfManySeeds(seeds: readonly string[], scope: Pick<Scope, 'warn'>): void {
	if (firstSeeds(seeds).length <= KEPT) return;
	const problem = `seeds: the list has ${seeds.length} entries, and a node keeps only its first ${KEPT} addresses`;
	scope.warn('MESH_TOO_MANY_SEEDS', `${problem}; pass a few members, or a name that resolves to them`);
}
