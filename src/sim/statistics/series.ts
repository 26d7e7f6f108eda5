// Time series with a bounded number of bins. At the limit, adjacent bins are merged in pairs.

import type { SimTime } from '../time-queue.ts';

/** How two adjacent bins are merged. */
type Fold = 'mean' | 'max' | 'min';

const FOLDS: Readonly<Record<Fold, (a: number, b: number) => number>> = {
	mean: (a, b) => (a + b) / 2,
	max: Math.max,
	min: Math.min,
};

/** One value per bin. */
export class Series {
	readonly values: number[];
	readonly #fold: (a: number, b: number) => number;

	/** `before` is the number of bins that have already passed; they are filled with 0. */
	constructor(fold: Fold, before = 0) {
		this.#fold = FOLDS[fold];
		this.values = new Array<number>(before).fill(0);
	}

	push(value: number): void {
		this.values.push(value);
	}

	/** Halves the number of bins, which must be even. */
	fold(): void {
		const { values } = this;
		for (let i = 0; i * 2 < values.length; i++) values[i] = this.#fold(values[i * 2]!, values[i * 2 + 1]!);
		values.length /= 2;
	}
}

/** A gauge that tracks its time-weighted mean and its peak within the current bin. */
export class Level {
	#value: number;
	#since: SimTime;
	#area = 0;
	#peak: number;

	constructor(value: number, now: SimTime) {
		this.#value = value;
		this.#peak = value;
		this.#since = now;
	}

	step(by: number, now: SimTime): void {
		this.#area += this.#value * (now - this.#since);
		this.#since = now;
		this.#value += by;
		if (this.#value > this.#peak) this.#peak = this.#value;
	}

	/** Returns the mean and the peak of the bin that ends now, and starts the next bin. */
	take(now: SimTime, binMs: number): { readonly mean: number; readonly peak: number } {
		this.step(0, now);
		const taken = { mean: this.#area / binMs, peak: this.#peak };
		this.#area = 0;
		this.#peak = this.#value;
		return taken;
	}
}

interface BinsOptions {
	readonly widthMs: number;
	/** Must be even. */
	readonly max: number;
	close(end: SimTime, lengthMs: number): void;
	fold(): void;
}

/** Divides time into bins of equal width, and calls back when each one ends. */
export class Bins {
	/** Width of a bin; doubles when there are too many. */
	widthMs: number;
	/** Number of completed bins. */
	count = 0;
	readonly #options: BinsOptions;
	#start: SimTime = 0;

	constructor(options: BinsOptions) {
		this.widthMs = options.widthMs;
		this.#options = options;
	}

	/** Closes all bins that end at or before this instant. */
	advance(now: SimTime): void {
		while (now >= this.#start + this.widthMs) this.#close(this.#start + this.widthMs);
	}

	/** Closes the last, partial bin. This must be the final call. */
	finish(now: SimTime): void {
		this.advance(now);
		if (now > this.#start) this.#close(now);
	}

	#close(end: SimTime): void {
		this.#options.close(end, end - this.#start);
		this.#start = end;
		if (++this.count < this.#options.max) return;
		this.#options.fold();
		this.count /= 2;
		this.widthMs *= 2;
	}
}
