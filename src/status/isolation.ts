// The status of a node that cannot join its cluster, or cannot be reached in it.

import type { Instant } from '../swim/index.ts';

/** A node that cannot join its peers. If they reject it, it does not become ready. Otherwise it owns every key and runs every job. */
export interface Isolation {
	/** Since when the node has been alone or rejected. */
	readonly since: Instant;
	/** The likely cause: after 3 s if a peer responds and is incompatible, else after 45 s. Later versions can add values. */
	readonly cause: 'label' | 'key' | 'version' | 'allow-list' | 'address-family' | 'discovery' | 'refused' | 'no-answer';
	/** What was observed, as a clause. */
	readonly problem: string;
	/** What to do, as a clause. */
	readonly advice: string;
}

/** A running node that members cannot reach at its advertised address. It keeps being suspected, so its keys keep moving. */
export interface UnreachableAddress extends Omit<Isolation, 'cause' | 'since'> {
	/** The name of this node, or of another member. */
	readonly member: string;
	readonly since: Instant;
}
