// The sending half of a channel: messages as one byte stream, kept until they are acknowledged or expire.

import { Fifo } from '../../wire/index.ts';
import { CHANNEL_LIMITS, OVERHEAD_BYTES } from './limits.ts';
import type { Outgoing } from './outgoing.ts';
import { rulesOf } from './record.ts';

/** A message expires when it has waited this long, and the queue has made no progress in that time. */
const EXPIRY_MS = 5_000;

interface Entry {
	readonly message: Outgoing;
	readonly start: number;
	readonly end: number;
}

export class SendQueue {
	/** Stream positions: `read` ≤ `sent` ≤ `end`. */
	read: number;
	sent: number;
	end: number;
	bytes = 0;
	readonly #isLocal: boolean;
	readonly #onDrop: (record: Uint8Array) => void;
	readonly #unread = new Fifo<Entry>();
	/** One-way messages that wait for subscribers at the recipient. Counting them here limits its memory. */
	readonly #undelivered = new Fifo<Entry>();
	#readAt = 0;
	#deliveredAt = 0;

	constructor(isLocal: boolean, start: number, onDrop: (record: Uint8Array) => void) {
		this.#isLocal = isLocal;
		this.#onDrop = onDrop;
		this.read = start;
		this.sent = start;
		this.end = start;
	}

	/** Position of the oldest message. The recipient discards everything before it. */
	get oldest(): number {
		return (this.#undelivered.at(0) ?? this.#unread.at(0))?.start ?? this.end;
	}

	accepts(record: Uint8Array): boolean {
		return this.bytes < CHANNEL_LIMITS.queueBytes * rulesOf(record).queueFactor;
	}

	push(message: Outgoing): void {
		const start = this.end;
		this.end += message.record.length;
		this.bytes += message.record.length + OVERHEAD_BYTES;
		this.#unread.push({ message, start, end: this.end });
	}

	/** Fills `target` from `at` to its end with the stream from `position`. */
	copy(position: number, target: Uint8Array, at: number): void {
		for (let index = this.#indexOf(position), filled = at; filled < target.length; index++) {
			const { message, start } = this.#unread.at(index)!;
			const { record } = message;
			const from = Math.max(0, position - start);
			const length = Math.min(record.length - from, target.length - filled);
			target.set(length === record.length ? record : record.subarray(from, from + length), filled);
			filled += length;
		}
	}

	acknowledge(read: number, delivered: number, now: number): void {
		if (read > this.end) return;
		if (read > this.read) this.#readAt = now;
		this.#advance(read);
		if (delivered > this.oldest) this.#deliveredAt = now;
		while (endsBy(this.#undelivered, delivered)) this.#settle(this.#undelivered.shift(), true);
		while (endsBy(this.#unread, read)) {
			const entry = this.#unread.shift();
			if (entry.end <= delivered || !rulesOf(entry.message.record).waitsForSubscribers) this.#settle(entry, true);
			else {
				this.#undelivered.push(entry);
				if (this.#isLocal && this.bytes < CHANNEL_LIMITS.queueBytes / 2) entry.message.blockLocally();
			}
		}
	}

	/** How long a message has waited without any progress. */
	stalledMs(now: number): number {
		return Math.max(waitedMs(this.#unread, this.#readAt, now), waitedMs(this.#undelivered, this.#deliveredAt, now));
	}

	expire(now: number): void {
		while (this.stalledMs(now) >= EXPIRY_MS) this.#dropOldest();
	}

	clear(): void {
		while (this.bytes > 0) this.#dropOldest();
	}

	/** The queued records that start at or after the position. */
	recordsFrom(position: number): Uint8Array[] {
		return [this.#undelivered, this.#unread]
			.flatMap((entries) => Array.from({ length: entries.length }, (_, index) => entries.at(index)!))
			.flatMap(({ start, message }) => (start >= position ? [message.record] : []));
	}

	/** Only for a queue that has sent nothing. */
	moveTo(other: SendQueue): void {
		while (this.#unread.length > 0) other.push(this.#unread.shift().message);
		this.bytes = 0;
		this.#advance(this.end);
	}

	#dropOldest(): void {
		const entry = (this.#undelivered.length > 0 ? this.#undelivered : this.#unread).shift();
		this.#advance(entry.end);
		this.#settle(entry, false);
		this.#onDrop(entry.message.record);
	}

	#advance(position: number): void {
		this.read = Math.max(this.read, position);
		this.sent = Math.max(this.sent, position);
	}

	#settle({ message }: Entry, isAcknowledged: boolean): void {
		this.bytes -= message.record.length + OVERHEAD_BYTES;
		message.settle(this.#isLocal, isAcknowledged);
	}

	#indexOf(position: number): number {
		let low = 0;
		for (let high = this.#unread.length; low < high; ) {
			const middle = (low + high) >>> 1;
			if (this.#unread.at(middle)!.end <= position) low = middle + 1;
			else high = middle;
		}
		return low;
	}
}

function endsBy(entries: Fifo<Entry>, position: number): boolean {
	return entries.length > 0 && entries.at(0)!.end <= position;
}

function waitedMs(entries: Fifo<Entry>, progressAt: number, now: number): number {
	return entries.length === 0 ? 0 : now - Math.max(progressAt, entries.at(0)!.message.queuedAt);
}
