// The send buffer of a simulated TCP socket: holds written data until the bandwidth of its link allows it to leave.

import { QUEUE_MS, type Segment } from './bandwidth.ts';
import type { SimTime, TimeQueue } from './time-queue.ts';

/** `Signal` is whatever a stream carries in order with its data, such as its end. */
export interface SocketBufferParts<Signal> {
	readonly time: TimeQueue;
	/** Queues the first segment of so many bytes. */
	segment(available: number): Segment;
	/** The minimum time before the next segment, which is not 0 while none gets through. */
	backOffMs(): number;
	transmit(item: Uint8Array | Signal): void;
}

export class SocketBuffer<Signal> {
	readonly #parts: SocketBufferParts<Signal>;
	readonly #items: (Uint8Array | Signal)[] = [];
	#isSending = false;
	/** When the last segment leaves the queues of the link. */
	#lastAt: SimTime = 0;

	constructor(parts: SocketBufferParts<Signal>) {
		this.#parts = parts;
	}

	push(item: Uint8Array | Signal): void {
		this.#items.push(item);
		if (!this.#isSending) this.#sendNext();
	}

	/** Discards what has not entered the queues of the link. */
	clear(): void {
		this.#items.length = 0;
	}

	/** One segment at a time, so that the sockets of one link take turns. */
	readonly #sendNext = (): void => {
		const { time, segment, backOffMs, transmit } = this.#parts;
		let item = this.#items.shift()!;
		this.#isSending = item !== undefined;
		if (!this.#isSending) return;
		const { bytes, delayMs } = segment(item instanceof Uint8Array ? item.length : 0);
		if (item instanceof Uint8Array && bytes < item.length) {
			this.#items.unshift(item.subarray(bytes));
			item = item.subarray(0, bytes);
		}
		this.#lastAt = Math.max(this.#lastAt, time.now + delayMs);
		time.at(this.#lastAt, () => transmit(item));
		time.after(Math.max(delayMs - QUEUE_MS, backOffMs()), this.#sendNext);
	};
}
