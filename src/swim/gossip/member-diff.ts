// Finds the members that only one side of a state transfer has, whatever their tags (X2: view digest).

import { xxHash32 } from '../../base/index.ts';
import type { Alive } from '../message.ts';
import type { Context } from '../state/context.ts';
import type { Slot } from '../state/member-table.ts';

/** Members are given by their name hashes, because those that this node rejects have no slot. */
export class MemberDiff {
	/** Live in the peer's view, but not in ours, or at another address. */
	readonly onlyTheirs: Set<number> = new Set();
	/** Live in our view, but not in the peer's pages. A lost or late page has the same effect. */
	readonly onlyOurs: Set<number> = new Set();
	isComplete = false;
	readonly #context: Context;
	readonly #common = new Set<Slot>();

	constructor(context: Context) {
		this.#context = context;
	}

	/** Called for each live member in the peer's pages, before it is merged. */
	note(message: Alive): void {
		const { table, config } = this.#context;
		const { node } = message;
		const slot = table.find(node);
		if (this.#isSameMember(slot, message)) this.#common.add(slot);
		else if (this.onlyTheirs.size < config.limits.members)
			this.onlyTheirs.add(xxHash32(node.bytes, 0, node.start, node.end));
	}

	/** Called after the last page, with our live members in the buckets that differed. */
	complete(expected: Iterable<Slot>): void {
		const { table } = this.#context;
		for (const slot of expected) if (!this.#common.has(slot)) this.onlyOurs.add(table.identity(slot).nameHash);
		this.isComplete = true;
	}

	#isSameMember(slot: Slot, { addr, port, incarnation }: Alive): boolean {
		const context = this.#context;
		if (!context.table.isLive(slot)) return false;
		// The peer's record with this node's name counts as this node only if its incarnation is between that of the start
		// or last refutation, and the current one. Any other record is that of another process, or lacks a refutation.
		const isOurs = incarnation >= context.baseIncarnation && incarnation <= context.incarnation;
		if (slot === context.self && !isOurs) return false;
		const identity = context.table.identity(slot);
		return port === identity.port && addr.equals(identity.addressBytes);
	}
}
