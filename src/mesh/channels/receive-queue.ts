// The receiving half of a channel: reassembles the byte stream, and yields each message once and in order.

import { type Batch, Chunks, Fifo } from '../../wire/index.ts';
import { CHANNEL_LIMITS, OVERHEAD_BYTES } from './limits.ts';
import { RECORD_BYTES_MAX, RECORD_HEADER_BYTES, rulesOf } from './record.ts';

type Segment = Pick<Batch, 'offset' | 'data'>;

export class ReceiveQueue {
	readonly #chunks = new Chunks();
	/** Stream position of the first byte in `#chunks`; always the start of a record. */
	#position = 0;
	/** Data after a gap, sorted by offset. */
	readonly #early: Segment[] = [];
	/** One-way messages that wait for busy subscribers. */
	readonly #waiting = new Fifo<Segment>();
	#waitingBytes = 0;

	get bytes(): number {
		const early = this.#early.reduce((sum, { data }) => sum + data.length, 0);
		const overhead = (this.#chunks.count + this.#waiting.length) * OVERHEAD_BYTES;
		return this.#chunks.length + this.#waitingBytes + early + overhead;
	}

	/** Includes an incomplete record, which can be larger than the sender's window. */
	get read(): number {
		const length = this.#chunks.peekUint32();
		const isIncomplete = length === undefined || (isValid(length) && length > this.#chunks.length);
		return isIncomplete ? this.#end : this.#position;
	}

	get delivered(): number {
		return this.#waiting.at(0)?.offset ?? this.#position;
	}

	get hasGap(): boolean {
		return this.#early.length > 0;
	}

	get isBlocked(): boolean {
		return this.#waiting.length > 0;
	}

	get #end(): number {
		return this.#position + this.#chunks.length;
	}

	/** Discards the messages that the sender has given up. */
	skipTo(oldest: number): void {
		while (this.isBlocked && this.delivered < oldest) this.#takeWaiting();
		if (oldest <= this.#position) return;
		this.#chunks.skip(Math.min(oldest - this.#position, this.#chunks.length));
		this.#position = oldest;
		this.#closeGap();
	}

	/** Segments may repeat, overlap and arrive in any order. */
	add(segment: Segment): void {
		const early = this.#early;
		if (segment.offset <= this.#end) {
			this.#append(segment);
			this.#closeGap();
		} else if (!early.some(({ offset, data }) => offset === segment.offset && data.length >= segment.data.length)) {
			early.push(segment);
			early.sort((a, b) => a.offset - b.offset).splice(CHANNEL_LIMITS.windowPackets);
		}
	}

	/** The next record to deliver. An invalid length stops the stream until the sender gives that record up. */
	next(isBusy: boolean): Uint8Array | undefined {
		if (this.isBlocked && !isBusy) return this.#takeWaiting();
		for (;;) {
			const length = this.#chunks.peekUint32() ?? 0;
			if (!isValid(length) || length > this.#chunks.length) return undefined;
			const record = this.#chunks.take(length);
			this.#position += length;
			if (!isBusy || !rulesOf(record).waitsForSubscribers) return record;
			// A copy, because a view would keep its whole batch in memory.
			this.#waiting.push({ offset: this.#position - length, data: new Uint8Array(record) });
			this.#waitingBytes += length;
		}
	}

	#append({ offset, data }: Segment): void {
		this.#chunks.push(offset === this.#end ? data : data.subarray(this.#end - offset));
	}

	#closeGap(): void {
		while (this.hasGap && this.#early[0]!.offset <= this.#end) this.#append(this.#early.shift()!);
	}

	#takeWaiting(): Uint8Array {
		const { data } = this.#waiting.shift();
		this.#waitingBytes -= data.length;
		return data;
	}
}

function isValid(length: number): boolean {
	return length >= RECORD_HEADER_BYTES && length <= RECORD_BYTES_MAX;
}
