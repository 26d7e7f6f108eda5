// The control protocol of all compared implementations: newline-delimited JSON on stdin and stdout.

export interface Commands {
	/**
	 * Starts the seed node, then joins the others to it, `gapMs` apart. With `rejoins`, a memberlist node with an
	 * incomplete view joins again, here and in `return`, so their times are not comparable.
	 */
	start: {
		request: { nodes: number; gapMs: number; streams: boolean; rejoins?: boolean } & Partial<Mixed & FailureSetup>;
		response: Timing;
	};
	/** Returns `host:port` of the seed node. */
	seed: { request: object; response: { address: string } };
	/** Go only: returns each running node's alive and suspect members, with their metadata in base64. */
	views: { request: object; response: Readonly<Record<string, Readonly<Record<string, string>>>> };
	/** Returns the traffic and false positive counters. */
	traffic: { request: object; response: Traffic };
	/** Sets the UDP loss rate, 0 to 1, and resets the false positive counters. TCP is not affected. */
	loss: { request: { rate: number }; response: object };
	/** Crashes the node at `host`, or any other than the seed, and waits until it is dead in all views. */
	kill: { request: { host?: string }; response: Timing };
	/** Like `kill`, but the sockets of the node stay open until then: nothing is answered, closed or refused. */
	stop: { request: { host?: string }; response: Timing };
	/** Makes a node leave, and waits until all views have removed it. */
	leave: { request: object; response: Timing };
	/** Changes a node's metadata, and waits until all views have the change. */
	tag: { request: object; response: Timing };
	/** Restarts the stopped node with the same name and port, and waits until all views are complete. */
	return: { request: object; response: Timing };
	/** Creates a node named `bench` without sockets, and primes it with these packets (base64). */
	known: { request: { known: readonly string[] }; response: object };
	/** Makes the `bench` node handle a packet repeatedly, on one core. */
	handle: { request: { packet: string; times: number }; response: Cost };
	/** Starts a single node and returns its `host:port`. */
	member: { request: { name: string; seeds: readonly string[] }; response: { address: string } };
	/** Counts the single node's live members, including itself. */
	members: { request: object; response: { count: number } };
	/** Starts a node on port 7946 of each host, and does not wait for their joins. `nodes` is the final size. */
	grow: {
		request: { hosts: readonly string[]; seeds: readonly string[]; nodes: number; streams: boolean; periodMs: number };
		response: object;
	};
	/** Counts the members of the nodes that `grow` has started. */
	census: { request: object; response: Census };
}

export interface Census {
	/** The number of alive and suspect members in each view. */
	readonly sizes: readonly number[];
	/** Failed probes. */
	readonly suspicions: number;
	/** Deaths, summed over the views, and how many of them were of seeds. */
	readonly deaths: number;
	readonly seedDeaths: number;
}

/** Options for memberlist nodes that join an existing cluster. */
export interface Mixed {
	/** `host:port` of the member that the first node joins. */
	readonly seed: string;
	/** The probe interval. The ack timeout is half of it. */
	readonly periodMs: number;
	/** Encryption key in base64. */
	readonly key: string;
}

/** Options for the comparison of failures. */
export interface FailureSetup {
	/** The address of each node, instead of 127.0.0.1. */
	readonly hosts: readonly string[];
	/** Turns on the metrics that memberlist needs for `allSuspectMs`. They cost CPU time. */
	readonly tracksSuspects: boolean;
}

/** Times in milliseconds. */
export interface Timing {
	/** Time until the last view had the change; null after a timeout. */
	readonly ms: number | null;
	/** Time until the first view had the change. */
	readonly firstMs: number;
	/** Time until the first failed probe of the node; 0 if none failed. */
	readonly suspectMs: number;
	/** Time until the last view had the node as suspect or dead; 0 if one never did. */
	readonly allSuspectMs: number;
	/** Number of views that had the change. */
	readonly views: number;
}

/** Totals of all nodes. The `loss` command resets the false positives, but not the traffic. */
export interface Traffic {
	/** Packets sent, including dropped ones, and their UDP payload. */
	readonly packets: number;
	readonly bytes: number;
	/** Failed probes of healthy members. */
	readonly suspicions: number;
	/** False deaths summed over all views, and the number of distinct members affected. */
	readonly deadViews: number;
	readonly deadMembers: number;
}

/** The mean cost of handling one packet. */
export interface Cost {
	/** User and system CPU time in microseconds. */
	readonly us: number;
	/** Bytes allocated on the heap. */
	readonly bytes: number;
	/** Objects allocated; null where they are not counted. */
	readonly objects: number | null;
	/** Packets sent in response. */
	readonly answers: number;
}

/** The timeout of every command. */
export const TIMEOUT_MS = 60_000;
