// Limits a list of seeds, or of peers to join, before any work is done for its entries.

import type { Address } from '../../base/index.ts';
import { distinct } from '../../discovery/index.ts';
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
	if (firstSeeds(seeds).length > KEPT) warn(`seeds: the list has ${seeds.length} entries`, scope);
}

/** The entries that `join` reads. The list has not been checked yet. */
export function peersToRead(peers: readonly string[]): readonly string[] {
	return Array.isArray(peers) && peers.length > KEPT ? firstSeeds(peers) : peers;
}

/** The addresses that `join` contacts, of those that it has `found` for its `peers`. Warns if there are too many. */
export function addressesToJoin(
	peers: readonly string[],
	found: readonly Address[],
	scope: Pick<Scope, 'warn'>,
): readonly Address[] {
	const addresses = found.length > KEPT ? distinct(found) : found;
	if (firstSeeds(peers).length > KEPT) warn(`join: the list has ${peers.length} entries`, scope);
	else if (addresses.length > KEPT) warn(`join: the list resolves to ${addresses.length} addresses`, scope);
	return addresses.slice(0, KEPT);
}

function warn(size: string, scope: Pick<Scope, 'warn'>): void {
	const problem = `${size}, and a node keeps only its first ${KEPT} addresses`;
	scope.warn('MESH_TOO_MANY_SEEDS', `${problem}; pass a few members, or a name that resolves to them`);
}
