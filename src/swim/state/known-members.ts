// A complete view from which any number of simulated nodes can start.

import { State } from '../member.ts';
import type { Identity } from './identity.ts';
import { MemberTable } from './member-table.ts';
import { DigestSums } from './view-digest.ts';

/**
 * A member table that nodes copy in bulk. A cluster of 10,000 nodes has 100,000,000 table entries, too many to insert
 * individually.
 */
export class KnownMembers {
	readonly table: MemberTable = new MemberTable();
	readonly sums: DigestSums = new DigestSums();

	/** Adds an alive member. Its name must be new. */
	add(identity: Identity, incarnation: number): void {
		this.table.insert(identity, incarnation, State.alive, 0);
		this.sums.add(identity, incarnation);
	}
}
