// Encodes adapter messages as Socket.IO encodes packets, as JSON with binary attachments, so that local and remote
// clients receive the same values.
//
//   start of the attachments u32 | sender's uid, a space | JSON | attachments
//
// In the JSON, binary data is `{ [uid]: [start, end] }`. Clients never see the uid, so their data cannot imitate that.

import { Buffer } from 'node:buffer';
import { isAnyArrayBuffer } from 'node:util/types';
import { DATA_BYTES_MAX, errorText, type Message, sharedBytesOf } from '../mesh/index.ts';
import { type Operation, type Received, type Response, type Sender, Type } from './messages.ts';

/** Ends the check of a value with cycles. */
const PLAIN_DEPTH_MAX = 16;

/** @throws if JSON cannot represent the data, or the result exceeds the size of a message. */
export function encodePayload(sender: Sender, body: Operation | Response, requestId?: string): Uint8Array {
	const { uid, nsp } = sender;
	const data = requestId === undefined ? body.data : { ...body.data, requestId };
	try {
		return encode({ type: body.type, data, uid, nsp });
	} catch (error) {
		if (!('frames' in data && data.frames)) throw error;
		// The JSON is only a fallback for servers with another parser.
		return encode({ type: body.type, data: { ...data, packet: undefined }, uid, nsp });
	}
}

function encode(message: Sender & { readonly type: number; readonly data: unknown }): Uint8Array {
	const attachments: Uint8Array[] = [];
	let end = 0;
	const detach = (value: unknown): unknown => {
		const bytes = bytesOf(value);
		if (bytes === undefined) return value;
		attachments.push(bytes);
		end += bytes.length;
		return { [message.uid]: [end - bytes.length, end] };
	};
	// Binary values are replaced in their parent, before `Buffer.toJSON` would turn each byte into a number.
	const replace = (_: string, value: unknown): unknown => {
		if (typeof value !== 'object' || value === null || bytesOf(value)) return detach(value);
		if (!Object.values(value).some(bytesOf)) return value;
		return Array.isArray(value)
			? value.map(detach)
			: Object.fromEntries(Object.entries(value).map(([key, each]) => [key, detach(each)]));
	};
	const json = JSON.stringify(message, isPlain(message, PLAIN_DEPTH_MAX) ? undefined : replace);
	const head = Buffer.from(`0000${message.uid} ${json}`);
	if (head.length + end > DATA_BYTES_MAX)
		throw new RangeError(`its ${head.length + end} bytes exceed the limit of ${DATA_BYTES_MAX}`);
	head.writeUInt32BE(head.length);
	return end === 0 ? head : Buffer.concat([head, ...attachments]);
}

/** Whether it is certain to contain no binary data. Without a replacer, `JSON.stringify` is several times faster. */
function isPlain(value: unknown, depth: number): boolean {
	if (typeof value !== 'object') return typeof value !== 'function' && typeof value !== 'bigint';
	if (value === null) return true;
	if (depth === 0 || 'toJSON' in value) return false;
	if (Array.isArray(value)) return value.every((each) => isPlain(each, depth - 1));
	if (Object.getPrototypeOf(value) !== Object.prototype) return false;
	for (const key in value) if (!isPlain(value[key as keyof object], depth - 1)) return false;
	return true;
}

/** Undefined for a message of `ownUid`. @throws if the payload is malformed. */
export function decodePayload(message: Message, ownUid?: string): Received | undefined {
	const bytes = sharedBytesOf(message);
	const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
	const end = buffer.readUInt32BE();
	const text = buffer.toString('utf8', 4, end);
	const uid = text.slice(0, text.indexOf(' '));
	if (uid === ownUid) return undefined;
	const json = text.slice(uid.length);
	if (!json.includes(`{"${uid}":`)) return JSON.parse(json);
	const attachments = buffer.subarray(end);
	return JSON.parse(json, (_, value) => (value?.[uid] ? Buffer.from(attachments.subarray(...value[uid])) : value));
}

function bytesOf(value: unknown): Uint8Array | undefined {
	if (typeof value !== 'object') return undefined;
	if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
	return isAnyArrayBuffer(value) ? new Uint8Array(value) : undefined;
}

/** Names what `encodePayload` has rejected, and why. */
export function unsendableError(sender: Sender, body: Operation | Response, cause: unknown): Error {
	const what = `${describe(sender, body)} in the Socket.IO namespace ${JSON.stringify(sender.nsp)}`;
	return new Error(`${what} cannot be sent to other servers: ${errorText(cause)}`, { cause });
}

function describe(sender: Sender, { type, data }: Operation | Response): string {
	if (type === Type.broadcast) return `the event ${JSON.stringify(String(data.packet?.data[0]))}`;
	if (type === Type.serverEmit) return `the event ${JSON.stringify(String(data.packet[0]))}`;
	if (type === Type.serverAck || type === Type.clientAck) return 'an acknowledgement';
	if (type !== Type.sockets) return 'a list of rooms';
	for (const socket of data.sockets) {
		try {
			encodePayload(sender, { type, data: { sockets: [socket] } });
		} catch {
			return `the data or handshake of the socket ${socket.id}`;
		}
	}
	return 'the list of sockets';
}
