// Encodes adapter messages as Socket.IO encodes packets, as JSON with binary attachments, so that local and remote
// clients receive the same values.
//
//   start of the attachments u32 | sender's uid, a space | JSON | attachments
//
// In the JSON, binary data is `{ [uid]: [start, end] }`. Clients never see the uid, so their data cannot imitate that.

import { Buffer } from 'node:buffer';
import { isAnyArrayBuffer } from 'node:util/types';

export function encodePayload(message: { readonly uid: string }): Uint8Array {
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
	const json = JSON.stringify(message, (_, value) => {
		if (typeof value !== 'object' || value === null || bytesOf(value)) return detach(value);
		if (!Object.values(value).some(bytesOf)) return value;
		return Array.isArray(value)
			? value.map(detach)
			: Object.fromEntries(Object.entries(value).map(([key, each]) => [key, detach(each)]));
	});
	const head = Buffer.from(`0000${message.uid} ${json}`);
	head.writeUInt32BE(head.length);
	return end === 0 ? head : Buffer.concat([head, ...attachments]);
}

/** Undefined for a message of `ownUid`. @throws if the payload is malformed. */
export function decodePayload(bytes: Uint8Array, ownUid: string): unknown {
	const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
	const space = buffer.indexOf(' ', 4);
	const uid = buffer.toString('utf8', 4, space);
	if (uid === ownUid) return undefined;
	const end = buffer.readUInt32BE();
	const attachments = buffer.subarray(end);
	const json = buffer.toString('utf8', space, end);
	if (!json.includes(`{"${uid}":`)) return JSON.parse(json);
	return JSON.parse(json, (_, value) => (value?.[uid] ? Buffer.from(attachments.subarray(...value[uid])) : value));
}

function bytesOf(value: unknown): Uint8Array | undefined {
	if (typeof value !== 'object') return undefined;
	if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
	return isAnyArrayBuffer(value) ? new Uint8Array(value) : undefined;
}
