// The frame that all Serf messages have: a type byte and a msgpack map.

import { WireError } from '../swim/index.ts';
import { MsgpackReader, MsgpackWriter, readMap } from '../wire/index.ts';
import { MAX_LAMPORT_TIME } from './lamport.ts';

/** First byte of every serf message. */
export const SerfType = {
	leave: 0,
	join: 1,
	pushPull: 2,
	userEvent: 3,
	query: 4,
	queryResponse: 5,
	conflictResponse: 6,
	keyRequest: 7,
	keyResponse: 8,
	relay: 9,
} as const;

/** Reads the map after the type byte; see `readMap`. */
export function readFields(
	message: Uint8Array,
	names: readonly Uint8Array[],
	read: (field: number, reader: MsgpackReader) => void,
): void {
	const reader = new MsgpackReader();
	reader.reset(message, 1);
	readMap(reader, names, read);
}

/** Reads a Lamport time and rejects values above the maximum. */
export function readTime(reader: MsgpackReader): number {
	const time = reader.uint();
	if (time > MAX_LAMPORT_TIME) throw new WireError('bad-field', `Lamport time ${time}`);
	return time;
}

/** Encodes a message. Each function in `values` writes the field at the same index in `names`. */
export function encode(
	type: number,
	names: readonly Uint8Array[],
	values: readonly ((writer: MsgpackWriter) => void)[],
): Uint8Array {
	const writer = new MsgpackWriter();
	writer.byte(type);
	writeMap(writer, names, values);
	return writer.copy();
}

/** Like `encode`, for a nested map. */
export function writeMap(
	writer: MsgpackWriter,
	names: readonly Uint8Array[],
	values: readonly ((writer: MsgpackWriter) => void)[],
): void {
	writer.mapHeader(names.length);
	for (const [index, name] of names.entries()) {
		writer.raw(name);
		values[index]?.(writer);
	}
}
