// Encodes the bodies of messages between longbow-mesh nodes.
//
//   one-way  length u8 | topic | data
//   request  request id u32 | length u8 | topic | data
//   reply    request id u32 | status u8 | data, or the error message
//
// The encoders return whole records. The decoders read a body from `at`, and return undefined for malformed ones.

import { EMPTY, Kind, utf8, utf8Text } from '../../swim/index.ts';
import { writeUint32 } from '../../wire/index.ts';
import { allocateRecord, RECORD_HEADER_BYTES } from '../channels/record.ts';
import { MeshError } from '../errors.ts';
import { ReceivedMessage } from './message.ts';
import type { Reply } from './messenger.ts';

export const REQUEST_ID_BYTES = 4;
const STATUS = ['', 'MESH_HANDLER_FAILED', 'MESH_NO_HANDLER', 'MESH_BUSY'] as const;
/** Error messages are cut, so that they always fit a record. */
const ERROR_LENGTH_MAX = 65_536;

/** Topics repeat, and converting one costs more than the rest of a small message. */
let lastEncoded = { topic: '', bytes: EMPTY };
let lastDecoded = lastEncoded;

/** A request if it has an id, otherwise a one-way message. */
export function encodeMessage(topic: string, data: Uint8Array, requestId?: number): Uint8Array {
	if (topic !== lastEncoded.topic) lastEncoded = { topic, bytes: utf8(topic) };
	const name = lastEncoded.bytes;
	const idBytes = requestId === undefined ? 0 : REQUEST_ID_BYTES;
	const kind = requestId === undefined ? Kind.oneWay : Kind.request;
	const record = allocateRecord(kind, idBytes + 1 + name.length + data.length);
	if (requestId !== undefined) writeUint32(record, RECORD_HEADER_BYTES, requestId);
	const at = RECORD_HEADER_BYTES + idBytes;
	record[at] = name.length;
	record.set(name, at + 1);
	record.set(data, at + 1 + name.length);
	return record;
}

/** For a request, `at` is the position after its id. */
export function decodeMessage(from: string, bytes: Uint8Array, at: number): ReceivedMessage | undefined {
	const length = bytes[at] ?? 0;
	const start = at + 1;
	if (bytes.length < start + length) return undefined;
	let isSame = length === lastDecoded.bytes.length;
	for (let i = 0; isSame && i < length; i++) isSame = bytes[start + i] === lastDecoded.bytes[i];
	if (!isSame) {
		const name = new Uint8Array(bytes.subarray(start, start + length));
		lastDecoded = { topic: utf8Text(name), bytes: name };
	}
	return new ReceivedMessage({ topic: lastDecoded.topic, from, bytes: bytes.subarray(start + length) });
}

export function encodeReply(requestId: number, reply: Reply): Uint8Array {
	const isError = reply instanceof MeshError;
	const data = isError ? utf8(reply.message.slice(0, ERROR_LENGTH_MAX)) : reply;
	const record = allocateRecord(Kind.reply, REQUEST_ID_BYTES + 1 + data.length);
	const at = RECORD_HEADER_BYTES + REQUEST_ID_BYTES;
	writeUint32(record, RECORD_HEADER_BYTES, requestId);
	record[at] = isError ? Math.max(1, (STATUS as readonly string[]).indexOf(reply.code)) : 0;
	record.set(data, at + 1);
	return record;
}

/** `at` is the position after the request id. */
export function decodeReply(bytes: Uint8Array, at: number): Reply | undefined {
	if (bytes.length <= at) return undefined;
	const data = bytes.subarray(at + 1);
	const status = STATUS[bytes[at]!];
	return status === '' ? data : new MeshError(status ?? 'MESH_HANDLER_FAILED', utf8Text(data));
}
