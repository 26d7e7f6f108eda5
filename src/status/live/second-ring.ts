// Stores the traffic of the last seconds as numbers in a ring buffer; objects are created only on request.

import { LIVE_LIMITS, type LiveBytes } from './live-limits.ts';

/** Values per second: bytes sent and received by purpose, and packets sent and received. */
export const FIGURES = 10;

export interface SecondTraffic {
	readonly sent: LiveBytes;
	readonly received: LiveBytes;
	readonly packets: readonly [sent: number, received: number];
}

/** A ring buffer with one row for each recent second. */
export class SecondRing {
	/** Grows up to the maximum number of seconds. */
	#figures = new Uint32Array(FIRST_ROWS * FIGURES);
	readonly #marks: string[] = [];
	/** Total number of seconds so far. */
	#ended = 0;

	/** Number of stored seconds, at most {@link LIVE_LIMITS}. */
	get length(): number {
		return this.#marks.length;
	}

	/** Adds a second; `figure` returns each of its values. */
	push(marks: string, figure: (at: number) => number): void {
		const row = this.#ended % LIVE_LIMITS.seconds;
		if ((row + 1) * FIGURES > this.#figures.length) this.#grow();
		for (let at = 0; at < FIGURES; at++) this.#figures[row * FIGURES + at] = figure(at);
		this.#marks[row] = marks;
		this.#ended++;
	}

	/** The probe marks of a second; 0 is the oldest. */
	marks(index: number): string {
		return this.#marks[this.#row(index)] as string;
	}

	traffic(index: number): SecondTraffic {
		const row = this.#row(index) * FIGURES;
		const figure = (at: number): number => this.#figures[row + at] as number;
		return {
			sent: [figure(0), figure(1), figure(2), figure(3)],
			received: [figure(4), figure(5), figure(6), figure(7)],
			packets: [figure(8), figure(9)],
		};
	}

	#row(index: number): number {
		return (this.#ended - this.length + index) % LIVE_LIMITS.seconds;
	}

	#grow(): void {
		const wider = new Uint32Array(Math.min(2 * this.#figures.length, LIVE_LIMITS.seconds * FIGURES));
		wider.set(this.#figures);
		this.#figures = wider;
	}
}

const FIRST_ROWS = 16;
