// The status of the counters that a node has opened with `longbow-mesh/rate-limit`.

/** The counters of one name in `status.rateLimits`. */
export interface RateLimitStatus {
	readonly name: string;
	/** The sorted names of the members that have opened them. */
	readonly holders: readonly string[];
	/** The keys in the memory of this process. */
	readonly keys: number;
	/** Counts that this process has forgotten, because it held too many keys. */
	readonly evicted: number;
	/** The calls of this process, by who has counted them: the first holder of the key, a later one, or none. */
	readonly checks: { readonly first: number; readonly second: number; readonly local: number };
}
