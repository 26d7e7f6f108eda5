// The ranges of seeds, which mean the same in all searches. A new range leaves the histories of the others unchanged.

export const RANGE_LENGTH = 100_000_000;
/** Add this to a seed for faults that begin and end path by path, or host by host. */
export const UNEVEN = 100_000_000;
/** Add this to a seed for a cluster in which the rules for more than `FAN_IN_MAX` members apply. */
export const LARGE = 200_000_000;
/** The first seed of each range. */
export const RANGES: readonly number[] = [0, UNEVEN, LARGE, LARGE + UNEVEN];

export function isUneven(seed: number): boolean {
	return Math.floor(seed / UNEVEN) % 2 === 1;
}

export function isLarge(seed: number): boolean {
	return seed >= LARGE;
}
