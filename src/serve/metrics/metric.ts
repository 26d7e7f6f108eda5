// The definition of a metric: name, help text and source of its values.

import type { DiscoveryHealth } from '../../discovery/index.ts';
import type { CheckFailure, StatusSource } from '../../status/index.ts';

export interface Sample {
	readonly labels: Readonly<Record<string, string>>;
	readonly value: number;
}

/** A histogram: the number of observations per bucket. The last bucket has no upper bound. */
export interface Distribution {
	/** Upper bounds in the unit of the metric name. */
	readonly bounds: readonly number[];
	readonly classes: ArrayLike<number>;
	readonly sum: number;
}

/** Delay of the event loop in milliseconds. */
export interface LoopDelay {
	readonly p99Ms: number;
	readonly maxMs: number;
}

/** The data sources of the metrics. */
export interface Observed {
	readonly status: StatusSource;
	/** Use it instead of `status.members`, which copies every member each time. */
	readonly members: StatusSource['members'];
	readonly discovery: readonly DiscoveryHealth[];
	/** Undefined if it is not measured. */
	readonly loop: LoopDelay | undefined;
	/** Calls of event handlers by how they ended. Undefined if the process runs none. */
	readonly handlers: Readonly<Record<string, number>> | undefined;
	/** Why the health check of the local service fails, if it does. */
	readonly checkFailure?: (() => CheckFailure | undefined) | undefined;
	/** Number of changes of the ring's fingerprint. */
	readonly fingerprintChanges: number;
}

interface Named {
	readonly name: string;
	readonly help: string;
	readonly labels: readonly string[];
}

/** Values are read at each scrape. All series exist from the start, because `rate` and `increase` miss the first event of a new series. */
export type Metric =
	| (Named & { readonly type: 'counter' | 'gauge'; read(observed: Observed): readonly Sample[] })
	| (Named & { readonly type: 'histogram'; read(observed: Observed): Distribution });

/** A counter with a single series. */
export function counter(name: string, help: string, value: (observed: Observed) => number): Metric {
	return { name, type: 'counter', help, labels: [], read: (observed) => one(value(observed)) };
}

/** A gauge with a single series. */
export function gauge(name: string, help: string, value: (observed: Observed) => number): Metric {
	return { name, type: 'gauge', help, labels: [], read: (observed) => one(value(observed)) };
}

export function one(value: number): readonly Sample[] {
	return [{ labels: {}, value }];
}

export function bothWays(sent: number, received: number): readonly Sample[] {
	return each('direction', { sent, received });
}

/** One series per key of a record. */
export function each(label: string, counts: Readonly<Record<string, number>>): readonly Sample[] {
	return Object.entries(counts).map(([key, value]) => ({ labels: { [label]: key }, value }));
}
