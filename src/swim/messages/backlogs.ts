// The unacknowledged direct messages of each member: limits them, and keeps them within its deduplication window.

import type { Slot } from '../state/member-table.ts';
import { WINDOW } from './deduplicator.ts';
import { Load } from './load.ts';

interface Item {
	readonly to: Slot;
	readonly message: { readonly number: number; readonly heldBytes: number };
}

interface Backlog<T> {
	readonly load: Load;
	/** Oldest first. */
	readonly items: Set<T>;
	/** Items so far ahead that the member, having seen them, would reject a retransmission of the oldest. */
	readonly deferred: T[];
}

export class Backlogs<T extends Item> {
	readonly #backlogs = new Map<Slot, Backlog<T>>();
	readonly #release: (item: T) => void;

	/** `release` is called once for each item, when it may be sent. */
	constructor(release: (item: T) => void) {
		this.#release = release;
	}

	get largest(): { readonly messages: number; readonly messageBytes: number } {
		const largest = { messages: 0, messageBytes: 0 };
		for (const { load } of this.#backlogs.values()) {
			largest.messages = Math.max(largest.messages, load.messages);
			largest.messageBytes = Math.max(largest.messageBytes, load.bytes);
		}
		return largest;
	}

	/** Returns false if the member's backlog is full. */
	add(item: T): boolean {
		const backlog: Backlog<T> = this.#backlogs.get(item.to) ?? { load: new Load(), items: new Set(), deferred: [] };
		if (!backlog.load.take(item.message.heldBytes)) return false;
		this.#backlogs.set(item.to, backlog);
		backlog.items.add(item);
		backlog.deferred.push(item);
		this.#advance(backlog);
		return true;
	}

	remove(item: T): void {
		const backlog = this.#backlogs.get(item.to);
		if (!backlog?.items.delete(item)) return;
		backlog.load.release(item.message.heldBytes);
		this.#advance(backlog);
		if (backlog.items.size === 0) this.#backlogs.delete(item.to);
	}

	#advance({ items: [oldest], deferred }: Backlog<T>): void {
		// Numbers wrap around, so only their distance counts.
		while (deferred[0] && (!oldest || ((deferred[0].message.number - oldest.message.number) | 0) < WINDOW))
			this.#release(deferred.shift()!);
	}
}
