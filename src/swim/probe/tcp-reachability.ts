// Tracks which members accept TCP connections. Only for those does a later refusal indicate a crash (X18: refused streams).

import type { Context } from '../state/context.ts';
import { Contact, type Slot } from '../state/member-table.ts';
import type { Stalls } from '../state/stalls.ts';
import type { Streams } from '../streams/streams.ts';
import type { Watches } from './watches.ts';

/** Up to this size, every node checks every member. With 100 nodes that would take 10,000 connections. */
const SMALL_MESH = 8;
/** Number of nodes that check each member of a larger mesh. */
const WITNESSES = 3;

export class TcpReachability {
	readonly #context: Context;
	readonly #streams: Streams;
	readonly #stalls: Stalls;
	readonly #watches: Watches;
	readonly #isOn: boolean;
	/** The last view version for which this node dialed all members assigned to it. */
	#doneAt = -1;
	#watched: readonly Slot[] = [];

	constructor(context: Context, streams: Streams, stalls: Stalls, watches: Watches) {
		const { config } = context;
		this.#context = context;
		this.#streams = streams;
		this.#stalls = stalls;
		this.#watches = watches;
		this.#isOn = config.extensions && config.deadOnRefusal && config.streams;
	}

	/**
	 * Sends an initial TCP ping to new members, and watches the closest. A busy process defers this: when a hundred nodes
	 * start in one process, each initially sees a small mesh and would check every member.
	 */
	checkMembers(): void {
		const { table, sums, self } = this.#context;
		if (!this.#isOn || this.#stalls.isBusy) return;
		const assigned = this.#doneAt === sums.version ? undefined : this.#closest(self, -1);
		this.#doneAt = sums.version;
		if (assigned) this.#watched = assigned.slice(0, WITNESSES);
		this.#watches.update(this.#watched);
		for (const slot of assigned ?? [])
			if (table.isAlive(slot) && (table.contact[slot]! & Contact.dialed) === 0) this.#dial(slot);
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
		const { nameHash } = table.identity(slot);
		const distance = (other: Slot): number => ((table.identity(other).nameHash - nameHash) * side) >>> 0;
		const limit = table.live > SMALL_MESH ? WITNESSES : SMALL_MESH;
		const closest: Slot[] = [];
		for (let other = 0; other < table.slots; other++) {
			if (other === slot || !table.isLive(other) || table.identity(other).extension === 0) continue;
			if (closest.length === limit && distance(other) >= distance(closest[limit - 1]!)) continue;
			closest.push(other);
			closest.sort((a, b) => distance(a) - distance(b)).splice(limit);
		}
		return closest;
	}
}
