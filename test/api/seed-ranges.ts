// The ranges of seeds, which mean the same in all searches. A new range leaves the histories of the others unchanged.

export const RANGE_LENGTH = 100_000_000;
/** Add this to a seed for faults that begin and end path by path, or host by host. */
export const UNEVEN: number = RANGE_LENGTH;
/** The first seed of each range. */
export const RANGES: readonly number[] = [0, UNEVEN];

export function isUneven(seed: number): boolean {
	return Math.floor(seed / UNEVEN) % 2 === 1;
}
