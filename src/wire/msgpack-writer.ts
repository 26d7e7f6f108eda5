// Writes msgpack in the old format of go-msgpack, which all versions of memberlist can read.

import { type OwnBytes, utf8 } from '../base/index.ts';

/**
 * Encodes field names for `MsgpackReader.key` and `MsgpackWriter.raw`, each with its length byte. Give them in byte
 * order, as they are written.
 */
export function fieldNames(...names: readonly string[]): readonly Uint8Array[] {
	return names.map((name) => {
		const bytes = utf8(name);
		if (bytes.length > 31) throw new RangeError(`field name ${name} is longer than 31 bytes`);
		return Uint8Array.of(0xa0 | bytes.length, ...bytes);
	});
}

/** Appends to `bytes[0, at)`, which grows as needed. */
export class MsgpackWriter {
	bytes: Uint8Array;
	at = 0;

	constructor(initialBytes = 256) {
		this.bytes = new Uint8Array(initialBytes);
	}

	/** Discards the output and reuses the buffer. */
	reset(): void {
		this.at = 0;
	}

	/** A copy of what has been written. */
	copy(): OwnBytes {
		return new Uint8Array(this.bytes.subarray(0, this.at));
	}

	/** Starts a map of that many entries. */
	mapHeader(entries: number): void {
		if (entries <= 15) this.byte(0x80 | entries);
		else this.#header16or32(0xde, entries);
	}

	/** Starts an array of that many elements. */
	arrayHeader(elements: number): void {
		if (elements <= 15) this.byte(0x90 | elements);
		else this.#header16or32(0xdc, elements);
	}

	/**
	 * Writes a string or byte string. Both use the old format: older versions of memberlist cannot read `str 8` and
	 * `bin`.
	 */
	str(value: Uint8Array): void {
		const { length } = value;
		if (length <= 31) this.byte(0xa0 | length);
		else this.#header16or32(0xda, length);
		this.raw(value);
	}

	/** Writes nil. */
	nil(): void {
		this.byte(0xc0);
	}

	/** Writes a bool. */
	bool(value: boolean): void {
		this.byte(value ? 0xc3 : 0xc2);
	}

	/** An integer from 0 to 2⁵³ - 1 in its shortest unsigned form. */
	uint(value: number): void {
		if (value <= 0x7f) {
			this.byte(value);
		} else if (value <= 0xff) {
			this.byte(0xcc);
			this.byte(value);
		} else if (value <= 0xffff) {
			this.byte(0xcd);
			this.uint16(value);
		} else if (value <= 0xffff_ffff) {
			this.byte(0xce);
			this.uint32(value);
		} else {
			this.byte(0xcf);
			this.uint32(Math.floor(value / 0x1_0000_0000));
			this.uint32(value >>> 0);
		}
	}

	/** Writes bytes without a header, such as a field name made by {@link fieldNames}. */
	raw(value: Uint8Array): void {
		const { length } = value;
		this.reserve(length);
		const { bytes, at } = this;
		// For a few bytes, a loop is faster than a call of `set`.
		if (length <= 32) for (let i = 0; i < length; i++) bytes[at + i] = value[i] as number;
		else bytes.set(value, at);
		this.at = at + length;
	}

	/** Writes one byte without a header. */
	byte(value: number): void {
		if (this.at === this.bytes.length) this.reserve(1);
		this.bytes[this.at++] = value;
	}

	/** Two bytes, big-endian, without a tag. */
	uint16(value: number): void {
		this.reserve(2);
		this.bytes[this.at++] = value >>> 8;
		this.bytes[this.at++] = value;
	}

	/** Four bytes, big-endian, without a tag. */
	uint32(value: number): void {
		this.reserve(4);
		this.bytes[this.at++] = value >>> 24;
		this.bytes[this.at++] = value >>> 16;
		this.bytes[this.at++] = value >>> 8;
		this.bytes[this.at++] = value;
	}

	/** Writes that many zero bytes without a header. */
	zeros(count: number): void {
		this.reserve(count);
		this.bytes.fill(0, this.at, this.at + count);
		this.at += count;
	}

	/** Makes sure that there is room for `size` more bytes. */
	reserve(size: number): void {
		const needed = this.at + size;
		if (needed <= this.bytes.length) return;
		const grown = new Uint8Array(Math.max(needed, 2 * this.bytes.length));
		grown.set(this.bytes.subarray(0, this.at));
		this.bytes = grown;
	}

	#header16or32(tag16: number, count: number): void {
		if (count <= 0xffff) {
			this.byte(tag16);
			this.uint16(count);
		} else {
			this.byte(tag16 + 1);
			this.uint32(count);
		}
	}
}
