// The broadcast queue: at most one update per member, each sent a limited number of times (SWIM §4.1).

import type { PacketWriter } from '../codec.ts';
import type { Config } from '../config.ts';
import type { Instant } from '../member.ts';
import type { Counters } from './counters.ts';
import type { Slot } from './member-table.ts';

/** Time for the announcement of a leave to reach all members, before gossip about it may begin. */
const ANNOUNCEMENT_MS = 5;

interface Broadcast<Key> {
	readonly key: Key;
	readonly bytes: Uint8Array;
	readonly queuedAt: Instant;
	/** It is not sent before this time. */
	readonly dueAt: Instant;
	transmits: number;
}

export interface BroadcastQueueOptions {
	/** Maximum number of application messages; further ones are rejected. */
	readonly userLimit: number;
	/** The largest message that fits an empty packet; larger ones could never be sent. */
	readonly largestBytes?: number;
	readonly clock: { readonly now: Instant };
	readonly counters: Pick<Counters, 'updatesSent' | 'updatesResent'>;
}

/** λ log n: mult × ⌈log10(n + 1)⌉, memberlist util.go. */
export function retransmitLimit(mult: number, liveMembers: number): number {
	return mult * Math.ceil(Math.log10(liveMembers + 1));
}

// X3: state transfer.
/** Estimated time until an update has reached all members: two gossip intervals per factor of ten in cluster size. */
export function disseminationMs(config: Config, liveMembers: number): number {
	return 2 * config.gossipIntervalMs * Math.ceil(Math.log10(liveMembers + 1));
}

/**
 * Queued messages by key. A new message replaces the one with the same key, so the length is bounded by the number of
 * keys. Tier t holds the messages that have been sent t times, oldest first.
 */
class Tiers<Key> {
	readonly #tiers: Set<Broadcast<Key>>[] = [];
	readonly #byKey = new Map<Key, Broadcast<Key>>();
	readonly #onSent: ((transmits: number) => void) | undefined;

	/** `onSent` is called for each message that is sent, with the number of earlier transmissions. */
	constructor(onSent?: (transmits: number) => void) {
		this.#onSent = onSent;
	}

	get size(): number {
		return this.#byKey.size;
	}

	has(key: Key): boolean {
		return this.#byKey.has(key);
	}

	put(key: Key, bytes: Uint8Array, queuedAt: Instant, delayMs = 0): void {
		this.delete(key);
		const broadcast = { key, bytes, queuedAt, dueAt: queuedAt + delayMs, transmits: 0 };
		this.#byKey.set(key, broadcast);
		this.#tierOf(broadcast).add(broadcast);
	}

	/** When the oldest message was queued; Infinity when the queue is empty. */
	get oldestAt(): Instant {
		let oldest = Number.POSITIVE_INFINITY;
		for (const { queuedAt } of this.#byKey.values()) oldest = Math.min(oldest, queuedAt);
		return oldest;
	}

	/** The lowest number of transmissions of any message; Infinity when the queue is empty. */
	get leastSent(): number {
		const tier = this.#tiers.findIndex(({ size }) => size > 0);
		return tier < 0 ? Number.POSITIVE_INFINITY : tier;
	}

	/** The keys of the messages that have never been sent. */
	get unsent(): Key[] {
		return Array.from(this.#tiers[0] ?? [], ({ key }) => key);
	}

	/** Drops the oldest of the messages that have been sent most often. */
	dropOne(): void {
		const [oldest] = this.#tiers.findLast(({ size }) => size > 0)!;
		this.delete(oldest!.key);
	}

	/** Puts a message that has never been sent before all others. */
	moveToFront(key: Key): void {
		const broadcast = this.#byKey.get(key);
		if (broadcast?.transmits === 0) this.#tiers[0] = new Set([broadcast, ...this.#tierOf(broadcast)]);
	}

	delete(key: Key): void {
		const broadcast = this.#byKey.get(key);
		if (broadcast === undefined) return;
		this.#tierOf(broadcast).delete(broadcast);
		this.#byKey.delete(key);
	}

	/** Adds up to `max` messages to the packet, those with the fewest transmissions first. */
	drain(packet: PacketWriter, max: number, limit: number, spareBytes: number, now: Instant): void {
		const sent: Broadcast<Key>[] = [];
		for (const tier of this.#tiers) {
			for (const broadcast of tier) {
				if (sent.length === max) break;
				if (broadcast.dueAt > now) continue;
				if (broadcast.bytes.length > packet.room - (packet.parts > 0 ? spareBytes : 0)) continue;
				packet.message(broadcast.bytes);
				sent.push(broadcast);
			}
		}
		for (const broadcast of sent) {
			this.#tierOf(broadcast).delete(broadcast);
			this.#onSent?.(broadcast.transmits);
			broadcast.transmits++;
			if (broadcast.transmits < limit) this.#tierOf(broadcast).add(broadcast);
			else this.#byKey.delete(broadcast.key);
		}
	}

	#tierOf({ transmits }: Broadcast<Key>): Set<Broadcast<Key>> {
		this.#tiers[transmits] ??= new Set();
		return this.#tiers[transmits];
	}
}

export class BroadcastQueue {
	readonly #updateTiers: Tiers<Slot>;
	readonly #userTiers = new Tiers<string>();
	readonly #userLimit: number;
	readonly #largest: number;
	readonly #clock: { readonly now: Instant };
	#userCount = 0;

	constructor({ userLimit, largestBytes = Number.POSITIVE_INFINITY, clock, counters }: BroadcastQueueOptions) {
		this.#userLimit = userLimit;
		this.#largest = largestBytes;
		this.#clock = clock;
		this.#updateTiers = new Tiers((transmits) => {
			if (transmits === 0) counters.updatesSent++;
			else counters.updatesResent++;
		});
	}

	get size(): number {
		return this.#updateTiers.size + this.#userTiers.size;
	}

	/** Number of queued member updates. */
	get updates(): number {
		return this.#updateTiers.size;
	}

	/** How long the oldest member update has been queued, in milliseconds; 0 when there is none. */
	get oldestUpdateMs(): number {
		return this.#updateTiers.size === 0 ? 0 : this.#clock.now - this.#updateTiers.oldestAt;
	}

	/** The lowest number of transmissions of any member update; Infinity when there is none. */
	get leastSent(): number {
		return this.#updateTiers.leastSent;
	}

	/** The members whose update has never been sent. */
	get unsent(): Slot[] {
		return this.#updateTiers.unsent;
	}

	get userMessages(): number {
		return this.#userTiers.size;
	}

	hasUpdate(member: Slot): boolean {
		return this.#updateTiers.has(member);
	}

	/**
	 * Queues an encoded alive, suspect or dead message and drops an older one about the same member. Returns false when
	 * it is too large.
	 */
	update(member: Slot, encoded: Uint8Array, delayMs = 0): boolean {
		if (encoded.length > this.#largest) {
			this.#updateTiers.delete(member);
			return false;
		}
		this.#updateTiers.put(member, encoded, this.#clock.now, delayMs);
		return true;
	}

	/**
	 * Queues a leave. The update that it replaces may have the member's last tags, which then travel only in the member's
	 * own announcement. The leave waits, so that it does not overtake them.
	 */
	leave(member: Slot, encoded: Uint8Array): void {
		this.update(member, encoded, this.hasUpdate(member) ? ANNOUNCEMENT_MS : 0);
	}

	/** Makes the next packet carry the new update about a member. */
	sendFirst(member: Slot): void {
		this.#updateTiers.moveToFront(member);
	}

	/** Drops the queued update about a member. */
	forget(member: Slot): void {
		this.#updateTiers.delete(member);
	}

	/**
	 * Makes room for an application message on a node that is alone, whose queue nobody empties. Half of the queue stays
	 * free for the time after a join.
	 */
	trimUserMessages(): void {
		while (this.#userTiers.size >= Math.max(1, this.#userLimit / 2)) this.#userTiers.dropOne();
	}

	/**
	 * Queues an encoded application message. Returns false when it is too large or the queue is full. Without a key it
	 * replaces nothing.
	 */
	user(encoded: Uint8Array, key?: string): boolean {
		if (encoded.length > this.#largest) return false;
		const name = key ?? `\u0000${this.#userCount++}`;
		if (!this.#userTiers.has(name) && this.#userTiers.size >= this.#userLimit) return false;
		this.#userTiers.put(name, encoded, this.#clock.now);
		return true;
	}

	/**
	 * Adds at most `maxUpdates` member updates, then application messages while they fit. Only the first message of a
	 * packet can use its last `spareBytes`.
	 */
	drain(packet: PacketWriter, maxUpdates: number, limit: number, spareBytes = 0): void {
		const { now } = this.#clock;
		if (this.#updateTiers.size > 0) this.#updateTiers.drain(packet, maxUpdates, limit, spareBytes, now);
		if (this.#userTiers.size > 0) this.#userTiers.drain(packet, Number.POSITIVE_INFINITY, limit, spareBytes, now);
	}
}
