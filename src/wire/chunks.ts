// Buffers a byte stream as the chunks in which it arrived. Unlike `ByteSource`, it returns views that stay valid.

import { Buffer } from 'node:buffer';
import { Fifo } from './fifo.ts';

const SLAB_BYTES = 32_768;
let slab: ArrayBufferLike = new ArrayBuffer(0);
let used = 0;

/** Much cheaper than `new Uint8Array`: small arrays share a slab, and large ones are not zeroed. Write every byte. */
export function allocate(length: number): Uint8Array {
	if (length > SLAB_BYTES / 4) return new Uint8Array(Buffer.allocUnsafeSlow(length).buffer, 0, length);
	if (used + length >= slab.byteLength) {
		slab = new ArrayBuffer(SLAB_BYTES);
		used = 0;
	}
	used += length;
	return new Uint8Array(slab, used - length, length);
}

export function readUint32(bytes: Uint8Array, at: number): number {
	return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0;
}

export function writeUint32(bytes: Uint8Array, at: number, value: number): void {
	bytes[at] = value >>> 24;
	bytes[at + 1] = value >>> 16;
	bytes[at + 2] = value >>> 8;
	bytes[at + 3] = value;
}

export class Chunks {
	/** Number of unread bytes. */
	length = 0;
	readonly #chunks = new Fifo<Uint8Array>();
	/** Position in the first chunk. */
	#at = 0;

	get count(): number {
		return this.#chunks.length;
	}

	push(chunk: Uint8Array): void {
		if (chunk.length === 0) return;
		this.#chunks.push(chunk);
		this.length += chunk.length;
	}

	/** The next four bytes as a number, without consuming them; undefined if they have not arrived. */
	peekUint32(): number | undefined {
		if (this.length < 4) return undefined;
		const first = this.#chunks.at(0)!;
		return this.#at + 4 <= first.length ? readUint32(first, this.#at) : readUint32(this.#copy(4), 0);
	}

	/** Consumes 1 to `length` bytes. They are copied only if they span chunks. */
	take(count: number): Uint8Array {
		const first = this.#chunks.at(0)!;
		const end = this.#at + count;
		const bytes = end <= first.length ? first.subarray(this.#at, end) : this.#copy(count);
		this.skip(count);
		return bytes;
	}

	/** Discards 0 to `length` bytes. */
	skip(count: number): void {
		this.length -= count;
		this.#at += count;
		while (this.#at > 0 && this.#at >= this.#chunks.at(0)!.length) this.#at -= this.#chunks.shift().length;
	}

	#copy(count: number): Uint8Array {
		const bytes = allocate(count);
		for (let index = 0, filled = 0, from = this.#at; filled < count; index++, from = 0) {
			const part = this.#chunks.at(index)!.subarray(from, from + count - filled);
			bytes.set(part, filled);
			filled += part.length;
		}
		return bytes;
	}
}
