// Quantiles of measured values.

/** The nearest-rank quantile of sorted values, for `share` from 0 to 1; null if there are none. */
export function quantile(sorted: readonly number[], share: number): number | null {
	return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? null;
}

/** The median of values in any order; null without values. */
export function median(values: readonly number[]): number | null {
	return quantile(
		values.toSorted((a, b) => a - b),
		0.5,
	);
}
