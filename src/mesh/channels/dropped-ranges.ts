// The ranges of a stream whose messages the recipient has dropped, and the record that reports them to the sender.
//
//   dropped  start u64 | end u64, repeated

import { Kind } from '../../swim/index.ts';
import { Fifo, readUint64, writeUint64 } from '../../wire/index.ts';
import { allocateRecord, RECORD_HEADER_BYTES } from './record.ts';

const RANGE_BYTES = 16;
const RANGES_PER_RECORD = 4_096;

export class DroppedRanges {
	/** In stream order. */
	readonly #starts = new Fifo<number>();
	readonly #ends = new Fifo<number>();

	/** Infinity if there is no range. */
	get start(): number {
		return this.#starts.at(0) ?? Number.POSITIVE_INFINITY;
	}

	get count(): number {
		return this.#ends.length;
	}

	/** Ignores a range that does not end after the last one. `joins` includes everything between the two. */
	add(start: number, end: number, joins = false): void {
		const last = this.count === 0 ? undefined : this.#ends.at(this.count - 1)!;
		if (last === undefined || (start > last && !joins)) {
			this.#starts.push(start);
			this.#ends.push(end);
		} else if (end > last) this.#ends.replaceLast(end);
	}

	/** Removes the ranges that end at or before the position. */
	removeUpTo(position: number): void {
		while (this.count > 0 && this.#ends.at(0)! <= position) {
			this.#starts.shift();
			this.#ends.shift();
		}
	}

	/** The first ranges as a record, and the position at which they end. */
	encode(): { readonly record: Uint8Array; readonly end: number } {
		const count = Math.min(this.count, RANGES_PER_RECORD);
		const record = allocateRecord(Kind.dropped, count * RANGE_BYTES);
		for (let index = 0, at = RECORD_HEADER_BYTES; index < count; index++, at += RANGE_BYTES) {
			writeUint64(record, at, this.#starts.at(index)!);
			writeUint64(record, at + 8, this.#ends.at(index)!);
		}
		return { record, end: this.#ends.at(count - 1)! };
	}

	/** Adds the ranges of a record that end between the two positions. @throws {WireError} */
	decode(record: Uint8Array, after: number, upTo: number): void {
		for (let at = RECORD_HEADER_BYTES; at + RANGE_BYTES <= record.length; at += RANGE_BYTES) {
			const [start, end] = [readUint64(record, at), readUint64(record, at + 8)];
			if (start < end && end > after && end <= upTo) this.add(start, end);
		}
	}
}
