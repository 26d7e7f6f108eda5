// The options of `startAgent`.

import type { MeshOptions } from './mesh.ts';

/** Options of `startAgent`. They win over the variables of the process, and every other setting is a variable. */
export interface AgentOptions {
	/** Called when members join the ring, change or leave it. Its first call, for this node, comes during the start. */
	readonly events?: MeshOptions['events'];
	/** Added to the tags of `LONGBOW_GOSSIP_TAGS`. A tag replaces the one with the same name. */
	readonly tags?: MeshOptions['tags'];
	/** Share of the ring relative to other members, from 0 to 1,000. Default: `LONGBOW_GOSSIP_WEIGHT`, or 1. */
	readonly weight?: MeshOptions['weight'];
	/** Receives the warnings of the node. Default: they are written to the log. */
	readonly onWarning?: MeshOptions['onWarning'];
	/**
	 * `LONGBOW_*` variables that replace those of the process, under any of their names. `undefined` keeps the value of
	 * the process, and `''` counts as not set. `process.env` is not changed.
	 */
	readonly env?: Readonly<Record<string, string | undefined>> | undefined;
}
