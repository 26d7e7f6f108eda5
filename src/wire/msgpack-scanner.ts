// Finds the end of a msgpack value that arrives in pieces, reading each byte only once.

/** Detects when a value is complete and can be decoded. Nested values are counted, not read recursively. */
export class MsgpackScanner {
	/** Position of the next value relative to the start; the total length when the value is complete. */
	#at = 0;
	/** Values still to come. */
	#left = 1;

	/** Starts scanning another value. */
	reset(): void {
		this.#at = 0;
		this.#left = 1;
	}

	/** Minimum length of the value: each nested value still to come has at least one byte. */
	get leastBytes(): number {
		return this.#at + this.#left;
	}

	/** The length of the value that starts at bytes[start], or -1 when it does not end before bytes[end]. */
	scan(bytes: Uint8Array, start: number, end: number): number {
		while (this.#left > 0) {
			const at = start + this.#at;
			if (at >= end) return -1;
			const tag = bytes[at]!;
			if (tag < 0x80 || tag >= 0xe0) this.#pass(1, 0);
			else if (tag < 0x90) this.#pass(1, 2 * (tag & 0x0f));
			else if (tag < 0xa0) this.#pass(1, tag & 0x0f);
			else if (tag < 0xc0) this.#pass(1 + (tag & 0x1f), 0);
			else {
				const [counterBytes, fixedBytes, values] = LAYOUT[tag - 0xc0]!;
				if (at + 1 + counterBytes > end) return -1;
				let count = 0;
				for (let i = 1; i <= counterBytes; i++) count = count * 256 + bytes[at + i]!;
				this.#pass(1 + counterBytes + fixedBytes + (values === 0 ? count : 0), values * count);
			}
		}
		return start + this.#at <= end ? this.#at : -1;
	}

	#pass(bytes: number, values: number): void {
		this.#at += bytes;
		this.#left += values - 1;
	}
}

type Layout = readonly [counterBytes: number, fixedBytes: number, valuesPerCount: number];

/**
 * For the tags c0..df: size of the length field, further bytes, and nested values per unit of the length (0: the
 * length counts bytes).
 */
const LAYOUT: readonly Layout[] = [
	...[0, 0, 0, 0].map((): Layout => [0, 0, 0]), // nil, (unused: left to the reader), false, true
	...[1, 2, 4].map((size): Layout => [size, 0, 0]), // bin 8, 16, 32
	...[1, 2, 4].map((size): Layout => [size, 1, 0]), // ext 8, 16, 32
	...[4, 8].map((size): Layout => [0, size, 0]), // float 32, 64
	...[1, 2, 4, 8, 1, 2, 4, 8].map((size): Layout => [0, size, 0]), // uint and int 8, 16, 32, 64
	...[2, 3, 5, 9, 17].map((size): Layout => [0, size, 0]), // fixext 1, 2, 4, 8, 16
	...[1, 2, 4].map((size): Layout => [size, 0, 0]), // str 8, 16, 32
	...[2, 4].map((size): Layout => [size, 0, 1]), // array 16, 32
	...[2, 4].map((size): Layout => [size, 0, 2]), // map 16, 32
];
