// The requests that wait for replies, by id. A table of slots is faster than a hash table, and creates no garbage.

import type { Channel } from '../channels/channel.ts';
import type { OutgoingRequest } from './messenger.ts';

/** Ids stay small integers. */
const ID_MASK = 0x3fff_ffff;
const SLOTS_MIN = 256;

interface Slot {
	readonly id: number;
	readonly request: OutgoingRequest;
	/** To the processes that it was sent to. */
	readonly channels: readonly Channel[];
}

export class PendingRequests {
	/** At most half full. The low bits of an id are its index. */
	#slots: (Slot | undefined)[] = [];
	#size = 0;
	#lastId: number;

	/** Start at random: a reply to the previous process with this name must not match a request of this one. */
	constructor(lastId: number) {
		this.#lastId = lastId;
	}

	get all(): Slot[] {
		return this.#slots.filter((slot) => slot !== undefined);
	}

	/** Returns the id. */
	add(request: OutgoingRequest, channels: readonly Channel[]): number {
		if (2 * ++this.#size > this.#slots.length) this.#resize(Math.max(SLOTS_MIN, 2 * this.#slots.length));
		let id = this.#lastId;
		do id = (id + 1) & ID_MASK;
		while (this.#slots[this.#indexOf(id)] !== undefined);
		this.#lastId = id;
		this.#slots[this.#indexOf(id)] = { id, request, channels };
		return id;
	}

	get(id: number): OutgoingRequest | undefined {
		const slot = this.#slots[this.#indexOf(id)];
		return slot?.id === id ? slot.request : undefined;
	}

	/** Only for a pending id. */
	delete(id: number): void {
		this.#slots[this.#indexOf(id)] = undefined;
		if (--this.#size === 0 && this.#slots.length > SLOTS_MIN) this.#slots = [];
	}

	#indexOf(id: number): number {
		return id & (this.#slots.length - 1);
	}

	#resize(length: number): void {
		const slots = this.#slots;
		this.#slots = new Array(length).fill(undefined);
		for (const slot of slots) if (slot) this.#slots[this.#indexOf(slot.id)] = slot;
	}
}
