// The public interface of counters.

/** The state of a key. Both numbers are 0 if no window is running. */
export interface Counter {
	readonly count: number;
	/** Milliseconds until the window ends, and the count starts again at 0. */
	readonly leftMs: number;
}

/**
 * Counts by key that end with their window, shared by all processes that use the same name. No call rejects because of
 * the network, and the calls of a process for one key are counted in order. The methods need no `this`, and reject with
 * a `TypeError` or `RangeError` for an invalid argument.
 */
export interface Counters {
	/**
	 * Adds a whole number to the count, which never falls below 0. If the key has no window, a positive amount starts one
	 * of `windowMs`, which is rounded up to whole milliseconds, and may be `Infinity`. Without `windowMs`, only a running
	 * window changes.
	 */
	add(key: string, amount: number, windowMs?: number): Promise<Counter>;
	/** Reads the counter of a key. */
	get(key: string): Promise<Counter>;
	/** Moves the end of a running window to `ms` from now. */
	expire(key: string, ms: number): Promise<Counter>;
	/** Ends the window now. Resolves to the counter as it was before. */
	reset(key: string): Promise<Counter>;
}
