// The sizes of a node's tables and queues, as its status shows them.

import type { Limits } from './config.ts';

/** Current sizes of the tables that input from the network can fill; their limits are in `config.limits`. */
export interface Sizes extends Omit<Limits, 'relaysPerSecond' | 'nonsensePerSecond'> {
	/** Member updates that are still being gossiped. */
	readonly updates: number;
	/** Always 0; see `queuedMessages`. */
	readonly messages: number;
	/** Always 0; see `queuedBytes`. */
	readonly messageBytes: number;
	/** Unacknowledged messages, once per recipient. Absent without ordered channels, like the next two. */
	readonly queuedMessages?: number;
	/** Memory of all send queues. */
	readonly queuedBytes?: number;
	/** Long-lived TCP connections for messages. */
	readonly links?: number;
}
