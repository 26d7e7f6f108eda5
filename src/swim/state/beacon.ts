// A beacon: a numbered message with an age, gossiped like an update, by which members measure how long updates take (X17: beacons).

import type { Codec, PacketWriter } from '../codec.ts';
import type { Instant } from '../member.ts';

/**
 * When there are too few receivers to reach the retransmit limit, the beacon is dropped after this time, so that it
 * causes no more wake-ups.
 */
const SPREAD_MS = 10_000;

export interface BeaconOptions {
	readonly codec: Pick<Codec, 'beacon'>;
	readonly clock: { readonly now: Instant };
	/** A beacon is sent as often as an update about a member. */
	readonly outbox: { readonly retransmitLimit: number };
}

interface Held {
	readonly number: number;
	/** The beacon's age when it was received, at time `at`. */
	readonly ageMs: number;
	readonly at: Instant;
	transmits: number;
}

/** Holds the newest beacon only. */
export class Beacon {
	readonly #codec: BeaconOptions['codec'];
	readonly #clock: BeaconOptions['clock'];
	readonly #outbox: BeaconOptions['outbox'];
	#held: Held | undefined;

	constructor({ codec, clock, outbox }: BeaconOptions) {
		this.#codec = codec;
		this.#clock = clock;
		this.#outbox = outbox;
	}

	isNew(number: number): boolean {
		return this.#held === undefined || number > this.#held.number;
	}

	hold(number: number, ageMs: number): void {
		this.#held = { number, ageMs, at: this.#clock.now, transmits: 0 };
	}

	/** Number of transmissions so far; Infinity if there is nothing to send. */
	get transmits(): number {
		const held = this.#held;
		return held && this.#isSpreading(held) ? held.transmits : Number.POSITIVE_INFINITY;
	}

	/** Adds it to a packet for a member with our extensions, if it fits and has not reached the retransmit limit. */
	piggyback(packet: PacketWriter): void {
		const held = this.#held;
		if (!held || !this.#isSpreading(held)) return;
		const encoded = this.#codec.beacon(held.number, held.ageMs + this.#clock.now - held.at);
		if (encoded.length > packet.room) return;
		packet.message(encoded);
		held.transmits++;
	}

	#isSpreading({ transmits, at }: Held): boolean {
		return this.#clock.now - at < SPREAD_MS && transmits < this.#outbox.retransmitLimit;
	}
}
