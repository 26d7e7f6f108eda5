// Tombstones of members that are no longer in the table. They reject old updates, which would bring the members back (X5: tombstones).

import { xxHash32 } from '../../base/index.ts';
import { type Instant, State, supersedes } from '../member.ts';

interface Tombstone {
	readonly incarnation: number;
	readonly state: State;
	readonly until: Instant;
}

const SECOND_SEED = 0x9e3779b9;

/**
 * Keyed by a 53-bit hash of the name, oldest first; limited in number and age. A repeated dead message does not extend
 * a tombstone's lifetime.
 */
export class Tombstones {
	readonly #byName = new Map<number, Tombstone>();
	readonly #capacity: number;
	readonly #ttlMs: number;

	constructor(capacity: number, ttlMs: number) {
		this.#capacity = capacity;
		this.#ttlMs = ttlMs;
	}

	get size(): number {
		return this.#byName.size;
	}

	/** Remembers that the member was dead or left at that incarnation, unless a newer tombstone exists. */
	add(name: Uint8Array, incarnation: number, state: State, now: Instant): void {
		const key = keyOf(name);
		const known = this.#byName.get(key);
		if (known && !supersedes(incarnation, state, known.incarnation, known.state)) return;
		this.#byName.delete(key);
		this.#byName.set(key, { incarnation, state, until: now + this.#ttlMs });
		this.#prune(now);
	}

	/** The incarnation of the tombstone, if it supersedes an alive message at `incarnation`. */
	refusing(name: Uint8Array, incarnation: number, now: Instant): number | undefined {
		const known = this.#byName.size > 0 ? this.#byName.get(keyOf(name)) : undefined;
		if (!known || known.until <= now || supersedes(incarnation, State.alive, known.incarnation, known.state))
			return undefined;
		return known.incarnation;
	}

	/** Removes the tombstone of a member that is alive again. */
	remove(name: Uint8Array): void {
		if (this.#byName.size > 0) this.#byName.delete(keyOf(name));
	}

	#prune(now: Instant): void {
		for (const [key, tombstone] of this.#byName) {
			if (this.#byName.size <= this.#capacity && tombstone.until > now) return;
			this.#byName.delete(key);
		}
	}
}

function keyOf(name: Uint8Array): number {
	return xxHash32(name) + (xxHash32(name, SECOND_SEED) & 0x1fffff) * 0x1_0000_0000;
}
