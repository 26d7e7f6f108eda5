// The limits of counters. SECURITY.md explains them.

export const COUNTER_LIMITS = {
	nameBytes: 64,
	/** Longer keys are hashed. */
	keyLength: 64,
	/** Of one node, for all names. A small heap lowers it. */
	keys: 500_000,
	/** Of one key. */
	parts: 1_024,
	/** The checks in one request, and the parts after which a copy takes no further key. */
	batch: 500,
	messageBytes: 1_048_576,
	/** For one other holder. Beyond it, a change marks its whole slot. */
	changedKeys: 20_000,
} as const;
