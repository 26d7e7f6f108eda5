// A summary of the cluster as seen by one node.

import type { MemberState } from '../../swim/index.ts';
import { digestText } from '../format/digest-text.ts';
import type { StatusSource } from '../source.ts';

/** The cluster as seen by this node. */
export interface MeshSummary {
	/** The node whose view this is. */
	readonly self: string;
	/** Number of listed members, including dead and left ones. */
	readonly members: number;
	readonly counts: Readonly<Record<MemberState, number>>;
	/** Number of alive and suspect members, including this node. */
	readonly active: number;
	/** 16 hex digits. Nodes with the same live members have the same digest. */
	readonly digest: string;
	readonly ring: { readonly fingerprint: string; readonly size: number };
	/** Lifeguard's local health score, 0 is best. */
	readonly health: number;
}

/** Creates the current summary. */
export function meshSummary(source: StatusSource): MeshSummary {
	const counts = countStates(source);
	return {
		self: source.self.name,
		members: source.members.length,
		counts,
		active: counts.alive + counts.suspect,
		digest: digestText(source.digest),
		ring: { fingerprint: source.ring.fingerprint, size: source.ring.size },
		health: source.health,
	};
}

/** Number of members by state. */
export function countStates(source: Pick<StatusSource, 'members'>): Readonly<Record<MemberState, number>> {
	const counts: Record<MemberState, number> = { alive: 0, suspect: 0, dead: 0, left: 0 };
	for (const member of source.members) counts[member.state]++;
	return counts;
}
