// Remembers when each room last had an event, within a limit of memory.

/** The size of a generation: the characters of its keys, and an allowance for each. It holds about 10,000 rooms. */
const GENERATION_SIZE = 1_000_000;
const ENTRY_SIZE = 80;

export class EventTimes {
	#latest = new Map<string, number>();
	#earlier = new Map<string, number>();
	#size = 0;
	/** When the earlier generation ended, and the one before it, which is forgotten. */
	#earlierAt: number | undefined;
	#forgottenAt: number | undefined;

	note(key: string, at: number): void {
		if (!this.#latest.has(key)) this.#size += key.length + ENTRY_SIZE;
		this.#latest.set(key, at);
		if (this.#size < GENERATION_SIZE) return;
		this.#earlier = this.#latest;
		this.#latest = new Map();
		this.#size = 0;
		this.#forgottenAt = this.#earlierAt;
		this.#earlierAt = at;
	}

	/** The room has had no event after this time; undefined if it has had none at all. */
	lastOf(key: string): number | undefined {
		return this.#latest.get(key) ?? this.#earlier.get(key) ?? this.#forgottenAt;
	}
}
