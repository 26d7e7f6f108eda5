// The probe order: a shuffled round-robin, which bounds the time until a crash is detected (SWIM §4.3).

import { type Random, randomBelow, shuffle } from '../random.ts';
import type { Slot } from './member-table.ts';

/**
 * A permutation of slots that is shuffled again after each round. New members are inserted at a random position in
 * the rest of the round.
 */
export class ProbeOrder {
	readonly #random: Random;
	#order: Uint32Array = new Uint32Array(16);
	#length = 0;
	#at = 0;
	/** Number of slots when the round began. */
	#begunWith = 0;

	constructor(random: Random) {
		this.#random = random;
	}

	/**
	 * Adds a member. When the number of members has doubled since the round began, as for a joining node, a new round
	 * begins. Otherwise all nodes that joined together would have probed their seed first and would not probe it again
	 * for a whole round.
	 */
	insert(slot: Slot): void {
		if (this.#length === this.#order.length) this.#grow();
		const place = this.#at + randomBelow(this.#random, this.#length - this.#at + 1);
		this.#order.copyWithin(place + 1, place, this.#length);
		this.#order[place] = slot;
		this.#length++;
		if (this.#length >= this.#begunWith * 2) this.#begin();
	}

	/**
	 * The next member for which `wanted` is true; undefined when there is none. `known` reports which slots are still in
	 * use; others are dropped at the end of a round.
	 */
	next(known: (slot: Slot) => boolean, wanted: (slot: Slot) => boolean): Slot | undefined {
		for (let round = 0; round < 2; round++) {
			while (this.#at < this.#length) {
				const slot = this.#order[this.#at++]!;
				if (known(slot) && wanted(slot)) return slot;
			}
			this.#dropForgotten(known);
			this.#begin();
		}
		return undefined;
	}

	#begin(): void {
		shuffle(this.#random, this.#order, this.#length);
		this.#at = 0;
		this.#begunWith = this.#length;
	}

	/** Drops unused slots, and duplicates of slots that were reused. */
	#dropForgotten(known: (slot: Slot) => boolean): void {
		const kept = this.#order.subarray(0, this.#length).sort();
		let length = 0;
		for (let i = 0; i < kept.length; i++) {
			const slot = kept[i]!;
			if (known(slot) && slot !== kept[i - 1]) this.#order[length++] = slot;
		}
		this.#length = length;
	}

	#grow(): void {
		const wider = new Uint32Array(Math.ceil(this.#order.length * 1.25));
		wider.set(this.#order);
		this.#order = wider;
	}
}
