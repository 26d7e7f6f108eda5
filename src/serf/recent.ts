// Remembers recent messages, so that each one is forwarded only once.

/** Serf's EventBuffer and QueryBuffer. */
const SLOTS = 512;
/** Number of remembered messages per Lamport time; concurrent senders can use the same time. */
const PER_SLOT = 128;

interface Slot {
	readonly time: number;
	readonly hashes: number[];
}

/** Message hashes by Lamport time, for the last 512 times. At most 512 × 128 numbers. */
export class RecentMessages {
	readonly #slots: (Slot | undefined)[] = new Array(SLOTS);

	/**
	 * Records a message and returns whether it is new. Returns false for a duplicate, for a message too far behind the
	 * clock `now` to deduplicate, and when its Lamport time has too many messages.
	 */
	note(time: number, hash: number, now: number): boolean {
		if (time + SLOTS < now) return false;
		const index = time % SLOTS;
		const slot = this.#slots[index];
		if (slot === undefined || slot.time < time) {
			this.#slots[index] = { time, hashes: [hash] };
			return true;
		}
		if (slot.time > time || slot.hashes.length >= PER_SLOT || slot.hashes.includes(hash)) return false;
		slot.hashes.push(hash);
		return true;
	}
}
