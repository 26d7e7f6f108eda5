// Encodes a batch: a range of the byte stream between two processes, and acknowledgements for the other direction.
//
//   flags u8 | from u32 | to u32 | read u64 | delivered u64 | oldest u64 | offset u64 | data

import { WireError } from '../swim/index.ts';
import { readUint32, writeUint32 } from './chunks.ts';

export const BATCH_HEADER_BYTES = 41;

export const BatchFlag = {
	/** Requests an acknowledgement. */
	poll: 1,
	/** Data is missing at `read`, and later data has arrived. */
	gap: 2,
	/** The sender received a batch for another process, whose id is in `offset`. */
	wrongProcess: 4,
	/** The sender closes this link on purpose. */
	closing: 8,
	/** The sender holds records of the other direction back on purpose, so they must not expire. */
	holding: 16,
	/** Nobody waits for the acknowledgement of the data so far. */
	unhurried: 32,
} as const;

export interface BatchHeader {
	readonly flags: number;
	/** Process ids. `to` is 0 if the sender does not know it. */
	readonly from: number;
	readonly to: number;
	/** The other direction needs no retransmission before this position. */
	readonly read: number;
	/** No record of the other direction waits before this position. */
	readonly delivered: number;
	/** Position of the oldest message that the sender still holds. */
	readonly oldest: number;
	/** Position of the data. */
	readonly offset: number;
}

export interface Batch extends BatchHeader {
	readonly data: Uint8Array;
}

export function writeBatchHeader(bytes: Uint8Array, at: number, header: BatchHeader): void {
	bytes[at] = header.flags;
	writeUint32(bytes, at + 1, header.from);
	writeUint32(bytes, at + 5, header.to);
	writeUint64(bytes, at + 9, header.read);
	writeUint64(bytes, at + 17, header.delivered);
	writeUint64(bytes, at + 25, header.oldest);
	writeUint64(bytes, at + 33, header.offset);
}

/** `data` is a view of the argument. @throws {WireError} */
export function readBatch(bytes: Uint8Array): Batch {
	if (bytes.length < BATCH_HEADER_BYTES) throw new WireError('truncated', `a batch of ${bytes.length} bytes`);
	const from = readUint32(bytes, 1);
	if (from === 0) throw new WireError('bad-field', 'a batch without a process id');
	return {
		flags: bytes[0]!,
		from,
		to: readUint32(bytes, 5),
		read: readUint64(bytes, 9),
		delivered: readUint64(bytes, 17),
		oldest: readUint64(bytes, 25),
		offset: readUint64(bytes, 33),
		data: bytes.subarray(BATCH_HEADER_BYTES),
	};
}

export function writeUint64(bytes: Uint8Array, at: number, value: number): void {
	writeUint32(bytes, at, Math.floor(value / 2 ** 32));
	writeUint32(bytes, at + 4, value);
}

export function readUint64(bytes: Uint8Array, at: number): number {
	const value = readUint32(bytes, at) * 2 ** 32 + readUint32(bytes, at + 4);
	if (value > Number.MAX_SAFE_INTEGER) throw new WireError('bad-field', `a batch with the position ${value}`);
	return value;
}
