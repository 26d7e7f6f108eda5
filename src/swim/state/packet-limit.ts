// The packet size in use, which is reduced while the network drops long packets (X28: small MTUs).

import { RANGES } from '../config.ts';
import type { Instant } from '../member.ts';

/** The smallest size that holds a state transfer request. */
export const SMALL_PACKET_BYTES: number = RANGES.packetBytes[0];
/** After this time, state transfer requests test the configured size again. */
const RETEST_MS = 60_000;

/** One limit for all peers: a needless reduction costs only a fifth of each full packet. */
export class PacketLimit {
	readonly #configured: number;
	#retestAt: Instant = Number.NEGATIVE_INFINITY;
	/** Maximum length of a packet that combines messages or records. */
	bytes: number;

	constructor(configured: number) {
		this.#configured = configured;
		this.bytes = configured;
	}

	/** Maximum length of the first request of a state transfer. */
	requestBytes(now: Instant): number {
		return now < this.#retestAt ? this.bytes : this.#configured;
	}

	/** A short request was answered after long ones were not. */
	reduce(now: Instant): void {
		this.bytes = SMALL_PACKET_BYTES;
		if (now >= this.#retestAt) this.#retestAt = now + RETEST_MS;
	}

	/** A long request was answered. */
	restore(): void {
		this.bytes = this.#configured;
	}
}
