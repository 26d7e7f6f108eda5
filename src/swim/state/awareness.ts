// Local health score (Lifeguard §IV-A, memberlist awareness.go): a node that misses acks may be slow itself, so it
// waits longer.

/** 0 is best. A score of s multiplies the probe timeout by s + 1. */
export class Awareness {
	readonly #max: number;
	score = 0;

	/** The score stays in 0..max-1. */
	constructor(max: number) {
		this.#max = max;
	}

	/** Adds `delta`: +1 for a refutation, -1 for a successful probe, the number of missing nacks for a failed one. */
	apply(delta: number): void {
		this.score = Math.min(this.#max - 1, Math.max(0, this.score + delta));
	}

	/** The duration, multiplied for the current score. */
	scale(durationMs: number): number {
		return durationMs * (this.score + 1);
	}
}
