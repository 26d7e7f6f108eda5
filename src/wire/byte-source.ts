// Buffer for stream data: readers wait in it until enough bytes have arrived.

import { WireError } from '../swim/index.ts';
import { MsgpackScanner } from './msgpack-scanner.ts';

/** A reader that yields when it needs more bytes, and is resumed after `append`. */
export type Reading<T> = Generator<void, T, void>;

const FIRST_CAPACITY = 1024;

/** A growable read buffer. Returned views are valid until the next `append`. */
export class ByteSource {
	#bytes: Uint8Array;
	#start = 0;
	#end: number;
	/** The number of bytes that a reader waits for; Infinity if it does not know. */
	#awaited: number = Number.POSITIVE_INFINITY;
	readonly #scanner = new MsgpackScanner();

	/** `bytes` are the data that have already arrived. They are not copied. */
	constructor(bytes: Uint8Array = new Uint8Array(0)) {
		this.#bytes = bytes;
		this.#end = bytes.length;
	}

	/** Number of unread bytes. */
	get length(): number {
		return this.#end - this.#start;
	}

	/** Size of the buffer in bytes. */
	get capacity(): number {
		return this.#bytes.length;
	}

	append(chunk: Uint8Array): void {
		if (this.#end + chunk.length > this.#bytes.length) this.#makeRoom(chunk.length);
		this.#bytes.set(chunk, this.#end);
		this.#end += chunk.length;
	}

	/** Waits for `count` bytes and returns them without consuming them. */
	*peek(count: number): Reading<Uint8Array> {
		this.#awaited = count;
		while (this.length < count) yield;
		this.#awaited = Number.POSITIVE_INFINITY;
		return this.#bytes.subarray(this.#start, this.#start + count);
	}

	/** Reads `count` bytes. */
	*take(count: number): Reading<Uint8Array> {
		const bytes = yield* this.peek(count);
		this.#start += count;
		return bytes;
	}

	/**
	 * Reads one complete msgpack value of any kind.
	 * @throws {WireError} `too-large` as soon as it is certain to exceed `maxBytes`.
	 */
	*takeValue(maxBytes: number): Reading<Uint8Array> {
		this.#scanner.reset();
		for (;;) {
			const length = this.#scanner.scan(this.#bytes, this.#start, this.#end);
			if (this.#scanner.leastBytes > maxBytes) throw new WireError('too-large', `a map of more than ${maxBytes} bytes`);
			if (length >= 0) return yield* this.take(length);
			yield;
		}
	}

	/**
	 * Compacts the buffer if it is less than half full, and otherwise doubles it: amortised O(1) per byte. Growth is
	 * capped at the awaited length, to avoid over-allocating for a large message.
	 */
	#makeRoom(count: number): void {
		const waiting = this.#bytes.subarray(this.#start, this.#end);
		const needed = waiting.length + count;
		if (needed * 2 > this.#bytes.length) {
			this.#bytes = new Uint8Array(Math.max(FIRST_CAPACITY, needed, Math.min(needed * 2, this.#awaited)));
		}
		this.#bytes.set(waiting);
		this.#start = 0;
		this.#end = waiting.length;
	}
}
