// Retention limits of the live history, on the node and in clients.

/** Retention limits: seconds of probes and traffic, events, state changes, probes of a member, differing views. */
export const LIVE_LIMITS = { seconds: 600, events: 500, changes: 4_000, probes: 36, differing: 16 } as const;

/** Exact shares are computed only up to this many owners, because building a ring takes 0.2 ms per owner. */
export const MEASURED_OWNERS = 150;

/** Byte counts by kind of traffic. */
export type LiveBytes = readonly [probes: number, gossip: number, sync: number, broadcasts: number];
