// A sample of durations and its quantiles.

import { quantile } from '../../base/index.ts';

/** Quantiles of durations in milliseconds; null if there are no samples. */
export interface Quantiles {
	readonly count: number;
	readonly p50Ms: number | null;
	readonly p99Ms: number | null;
	readonly maxMs: number | null;
}

/** Enough samples for quantiles with two significant digits. */
const VALUES_MAX = 100_000;

export class Sample {
	/** In insertion order. */
	readonly values: number[] = [];

	add(valueMs: number): void {
		if (this.values.length < VALUES_MAX) this.values.push(valueMs);
	}

	get quantiles(): Quantiles {
		const sorted = [...this.values].sort((a, b) => a - b);
		return {
			count: sorted.length,
			p50Ms: quantile(sorted, 0.5),
			p99Ms: quantile(sorted, 0.99),
			maxMs: sorted.at(-1) ?? null,
		};
	}
}
