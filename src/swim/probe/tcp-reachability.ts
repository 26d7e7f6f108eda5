// Tracks which members accept TCP connections. Only for those does a later refusal indicate a crash (X18: refused streams).

import { type Instant, State } from '../member.ts';
import type { Context } from '../state/context.ts';
import { Contact, NO_SLOT, type Slot } from '../state/member-table.ts';
import type { Stalls } from '../state/stalls.ts';
import type { Streams } from '../streams/streams.ts';
import type { Watches } from './watches.ts';

/** Up to this size, every node checks every member. With 100 nodes that would take 10,000 connections. */
const SMALL_MESH = 8;
/** Number of nodes that check each member of a larger mesh. */
const WITNESSES = 3;
/** Crashes of watched members within this time count as simultaneous. */
const SIMULTANEOUS_MS = 1_000;
const NONE: readonly Slot[] = [];

export class TcpReachability {
	readonly #context: Context;
	readonly #streams: Streams;
	readonly #stalls: Stalls;
	readonly #watches: Watches;
	readonly #isOn: boolean;
	/** The last view version for which this node dialed all members assigned to it. */
	#doneAt = -1;
	#watched: readonly Slot[] = [];
	/** When watched members have recently crashed. */
	#crashedAt: readonly Instant[] = [];
	readonly #hasCrashed = (slot: Slot): boolean =>
		this.#context.table.isDisconnected(slot) && this.#context.table.state(slot) === State.dead;

	constructor(context: Context, streams: Streams, stalls: Stalls, watches: Watches) {
		const { config } = context;
		this.#context = context;
		this.#streams = streams;
		this.#stalls = stalls;
		this.#watches = watches;
		this.#isOn = config.extensions && config.deadOnRefusal && config.streams;
	}

	/**
	 * Sends an initial TCP ping to new members, and watches the closest. A new node defers this while it is busy: when a
	 * hundred nodes start in one process, each initially sees a small mesh and would check every member.
	 */
	checkMembers(): void {
		const { table, sums, self } = this.#context;
		if (!this.#isOn || this.#stalls.isBusyAndNew) return;
		const assigned = this.#doneAt === sums.version ? undefined : this.#closest(self, -1);
		this.#doneAt = sums.version;
		if (assigned) this.#watched = assigned.slice(0, WITNESSES);
		this.#watches.update(this.#watched);
		for (const slot of assigned ?? [])
			if (table.isAlive(slot) && (table.contact[slot]! & Contact.dialed) === 0) this.#dial(slot);
	}

	/**
	 * Replaces watched members that have crashed. If all three crash at once, they were all the watchers of the next
	 * member in hash order, so no node would notice its crash soon. In that case, returns the newly watched members,
	 * which the caller probes (X27: watches).
	 */
	takeOrphans(): readonly Slot[] {
		if (!this.#watched.some(this.#hasCrashed)) return NONE;
		const { table, now, self } = this.#context;
		const crashedAt = [...this.#crashedAt, ...this.#watched.filter(this.#hasCrashed).map(() => now)];
		this.#crashedAt = crashedAt.filter((at) => now - at < SIMULTANEOUS_MS);
		this.#watched = this.#closest(self, -1).slice(0, WITNESSES);
		if (this.#crashedAt.length < WITNESSES) return NONE;
		return this.#watched.filter((slot) => !table.isDisconnected(slot) && table.identity(slot).processId !== undefined);
	}

	/** Records a direct ack. An earlier unanswered TCP ping is retried, because the member may not have been ready. */
	acked(slot: Slot): void {
		const { contact } = this.#context.table;
		const before = contact[slot]!;
		if ((before & Contact.acked) !== 0) return;
		const isUnanswered = before === Contact.dialed;
		contact[slot] = isUnanswered ? Contact.acked : before | Contact.acked;
		if (isUnanswered) this.#doneAt = -1;
	}

	/** A member is alive although its host refuses streams: its refusals are not evidence of a crash. */
	contradicted(slot: Slot): void {
		const { contact } = this.#context.table;
		contact[slot] = Contact.acked | Contact.dialed;
	}

	/** The longbow-mesh nodes that check this member's TCP port. Equal views select the same nodes. */
	witnessesOf(slot: Slot): readonly Slot[] {
		return this.#closest(slot, 1);
	}

	#dial(slot: Slot): void {
		const { table } = this.#context;
		const target = table.identity(slot);
		const incarnation = table.payloadIncarnation[slot]!;
		const stream = this.#streams.ping(target, this.#context.nextSeqNo(), (result) => {
			if (result === 'answered') table.markListener(slot, target, incarnation);
		});
		if (stream !== undefined) table.contact[slot]! |= Contact.dialed;
	}

	/** All other longbow-mesh nodes in a small mesh; otherwise the member's successors or predecessors by name hash. */
	#closest(slot: Slot, side: 1 | -1): Slot[] {
		const { table } = this.#context;
		const order = table.inHashOrder();
		const hashAt = (place: number): number | undefined => table.identities[order[place] ?? NO_SLOT]?.nameHash;
		let start = order.indexOf(slot);
		// Members with the same hash are the closest on both sides, because each view may order them differently.
		while (hashAt(start - side) === table.identity(slot).nameHash) start -= side;
		const limit = table.live > SMALL_MESH ? WITNESSES : SMALL_MESH;
		const closest: Slot[] = [];
		for (let distance = 0; distance < order.length && closest.length < limit; distance++) {
			const other = order.at((start + side * distance) % order.length)!;
			if (other !== slot && table.isLive(other) && table.identity(other).extension > 0) closest.push(other);
		}
		return closest;
	}
}
