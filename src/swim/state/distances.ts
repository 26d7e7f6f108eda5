// Timeouts that follow the measured round trip to a member. The configured values are the floor (X24: distance).

import type { Config } from '../config.ts';
import type { Instant } from '../member.ts';
import { type MemberTable, NO_SLOT, type Slot } from './member-table.ts';

/** The largest distance, in ack timeouts. */
export const DISTANCE_MAX = 10;
/** A response may take this many distances. */
const RESPONSE = 1.5;
/** The round trip to a helper may take this many distances, in addition to the helper's own timeout. */
const HELPER = 1.25;
/** A helper's nack is sent after this fraction of the ack timeout (X8: short Lifeguard timeouts). */
const NACK_AFTER = 0.8;
/** Number of recent distances from which that of an unmeasured member is estimated. */
const RECENT = 16;

/** The ack timeout for a member with this steady round trip. */
export function adaptedTimeoutMs(ackTimeoutMs: number, rttMs: number): number {
	return Math.max(ackTimeoutMs, RESPONSE * Math.min(rttMs, DISTANCE_MAX * ackTimeoutMs));
}

export class Distances {
	readonly #table: MemberTable;
	readonly #ackTimeoutMs: number;
	readonly #recent = new Float32Array(RECENT);
	/** The largest distance since the start. */
	longestMs = 0;
	#samples = 0;
	#lastSlot: Slot = NO_SLOT;
	#lastAt: Instant = 0;

	constructor(table: MemberTable, { ackTimeoutMs }: Config) {
		this.#table = table;
		this.#ackTimeoutMs = ackTimeoutMs;
	}

	/** Records a direct ack. The distance is the smaller of two round trips, so that one pause does not count. */
	acked(slot: Slot, sentAt: Instant, now: Instant): void {
		const { rttMs, distanceMs } = this.#table;
		// One pause can delay both of two overlapping round trips.
		const overlaps = slot === this.#lastSlot && sentAt < this.#lastAt;
		const previousMs = (overlaps ? distanceMs[slot] : rttMs[slot]) || Number.POSITIVE_INFINITY;
		rttMs[slot] = now - sentAt;
		this.set(slot, Math.min(now - sentAt, previousMs));
		if (overlaps) return;
		this.#lastSlot = slot;
		this.#lastAt = now;
	}

	set(slot: Slot, ms: number): void {
		const distanceMs = Math.min(ms, DISTANCE_MAX * this.#ackTimeoutMs);
		this.#table.distanceMs[slot] = distanceMs;
		this.longestMs = Math.max(this.longestMs, distanceMs);
		this.#recent[this.#samples++ % RECENT] = distanceMs;
	}

	/** The distance of a member, or the upper quartile of recent distances if it has not been measured. */
	of(slot: Slot): number {
		return this.#table.distanceMs[slot] || this.#upperQuartile();
	}

	/** How long the member's ack or refutation may take. */
	responseMs(slot: Slot, floorMs: number = this.#ackTimeoutMs): number {
		return Math.max(floorMs, RESPONSE * this.of(slot));
	}

	/** How long a helper waits for the member before it sends a nack. */
	nackMs(slot: Slot): number {
		return this.responseMs(slot, NACK_AFTER * this.#ackTimeoutMs);
	}

	/** How long the responses of helpers may take. `slots` are the probed member and its helpers. */
	indirectMs(slots: readonly Slot[]): number {
		return (HELPER + RESPONSE) * Math.max(...slots.map((slot) => this.of(slot)));
	}

	#upperQuartile(): number {
		const sorted = this.#recent.slice(0, this.#samples).sort();
		return sorted[Math.round(0.75 * (sorted.length - 1))] ?? 0;
	}
}
