// The limits of counters. docs/limits.md explains them.

export const COUNTER_LIMITS = {
	nameBytes: 64,
	/** Longer keys are hashed. */
	keyLength: 64,
	/** The most keys on one node, for all names together. The limit is lower with a small heap. */
	keys: 500_000,
	/** The most parts of one key. */
	parts: 1_024,
	/** The most checks in one request. A copy also takes no further key once it has this many parts. */
	batch: 500,
	messageBytes: 1_048_576,
	/** The most changed keys that are queued for one other holder. After that, a change queues its whole slot. */
	changedKeys: 20_000,
} as const;
