// The interface of a single-node process in the multi-process comparison.

export interface OneNode extends AsyncDisposable {
	/** Its gossip address, as `host:port`. */
	readonly address: string;
	readonly cpuSeconds: number;
	readonly rssBytes: number;
	/** Counts its live members, including itself; 0 if it does not respond yet. */
	members(): Promise<number>;
}
