// The state hash of a run, used to check that two runs are identical byte for byte.

import { xxHash32, xxHash32Words } from '../base/index.ts';

const numbers = new Float64Array(4);
const words = new Int32Array(numbers.buffer);

/** A running hash of all host outputs, made of two chained 32-bit hashes. */
export class RunHash {
	#a = 0;
	#b = 1;

	/** Adds one output: its time, host index, kind and optional bytes. */
	add(at: number, host: number, kind: number, bytes: Uint8Array | undefined): void {
		numbers[0] = at;
		numbers[1] = host;
		numbers[2] = kind;
		numbers[3] = bytes ? bytes.length : -1;
		this.#a = xxHash32Words(words, this.#a);
		this.#b = xxHash32Words(words, this.#b);
		if (!bytes) return;
		this.#a = xxHash32(bytes, this.#a);
		this.#b = xxHash32(bytes, this.#b);
	}

	/** The hash as 16 hex digits. */
	get text(): string {
		return this.#a.toString(16).padStart(8, '0') + this.#b.toString(16).padStart(8, '0');
	}
}
