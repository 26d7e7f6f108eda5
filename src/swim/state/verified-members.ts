// Keeps members that have never answered from starving the probes of those that have.

import type { MemberTable, Slot } from './member-table.ts';

/** Flood threshold: the number of failed probes of unverified members, minus successful ones. */
const FAILURES = 4;
/** Number of members per verified member from which the table counts as flooded. */
const FLOODED_FACTOR = 4;
/** This many successful probes in a row show that a good part of the members exist. */
const SUCCESSES = 4;

/**
 * In a cluster without encryption, an attacker can announce members that do not exist until the table is full. Each
 * real member would then be probed about once an hour, and most helpers and gossip targets would not exist. While the
 * table is flooded, every second probe goes to a member that has answered before, and only such members are chosen as
 * helpers and gossip targets.
 */
export class VerifiedMembers {
	readonly #table: MemberTable;
	/** Verified members, in order of their first ack. */
	readonly #verified: Slot[] = [];
	#at = 0;
	#turn = false;
	#failures = 0;
	/** The current series of successful probes, and the number of live members at its start. */
	#successes = 0;
	#liveBefore = 0;
	/** The number of live members at the start of the last complete series. */
	#provenLive = 0;

	constructor(table: MemberTable) {
		this.#table = table;
	}

	/**
	 * Whether most members have never answered. This does not happen in a cluster that merely grows, because its new
	 * members answer.
	 */
	get isFlooded(): boolean {
		return this.#failures >= FAILURES && this.#verified.length * FLOODED_FACTOR < this.#table.live;
	}

	/**
	 * Whether most members have been added since probes last succeeded. Unlike `isFlooded`, it holds from the start of a
	 * flood, and not when the members of a young cluster are lost before this node has probed them.
	 */
	get mayBeForged(): boolean {
		return this.#provenLive * FLOODED_FACTOR < this.#table.live;
	}

	/**
	 * Whether to use the member as a helper or gossip target: always, unless the table is flooded and it has never
	 * answered.
	 */
	trusts(slot: Slot): boolean {
		return this.#hasAnswered(slot) || !this.isFlooded;
	}

	/** A probe of the member succeeded. Must be called before `seenAt` is updated in the table. */
	answered(slot: Slot): void {
		this.#countSuccess();
		if (this.#hasAnswered(slot)) return;
		this.#verified.push(slot);
		this.#failures = Math.max(0, this.#failures - 1);
	}

	/** A probe of the member failed. */
	failed(slot: Slot): void {
		this.#successes = 0;
		if (!this.#hasAnswered(slot)) this.#failures = Math.min(2 * FAILURES, this.#failures + 1);
	}

	/** The member is removed from the table. */
	forget(slot: Slot): void {
		const at = this.#verified.indexOf(slot);
		if (at < 0) return;
		this.#verified.splice(at, 1);
		if (at < this.#at) this.#at--;
	}

	/** The next verified member to probe; undefined when the normal probe order applies. */
	nextToProbe(): Slot | undefined {
		if (!this.isFlooded) return undefined;
		this.#turn = !this.#turn;
		return this.#turn ? this.#nextAnswered() : undefined;
	}

	#countSuccess(): void {
		if (this.#successes === 0) this.#liveBefore = this.#table.live;
		if (++this.#successes < SUCCESSES) return;
		this.#provenLive = this.#liveBefore;
		this.#successes = 0;
	}

	#nextAnswered(): Slot | undefined {
		for (let round = 0; round < 2; round++) {
			while (this.#at < this.#verified.length) {
				const slot = this.#verified[this.#at++]!;
				if (this.#hasAnswered(slot) && this.#table.isLive(slot)) return slot;
			}
			this.#at = 0;
		}
		return undefined;
	}

	#hasAnswered(slot: Slot): boolean {
		return this.#table.isKnown(slot) && this.#table.seenAt[slot]! > 0;
	}
}
