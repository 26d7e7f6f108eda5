// Encodes the bodies of direct messages between longbow-mesh nodes.
//
//   published  length u8 | topic | data
//   request    request id u32 | length u8 | topic | data
//   reply      request id u32 | status u8 | data, or the error message
//
// Bodies from peers are untrusted: the decoders return undefined for malformed ones.

import { utf8, utf8Text } from '../../swim/index.ts';
import { MeshError } from '../errors.ts';
import type { Reply } from './messenger.ts';

const STATUS = ['', 'MESH_HANDLER_FAILED', 'MESH_NO_HANDLER', 'MESH_BUSY'] as const;

export interface Published {
	readonly topic: string;
	readonly bytes: Uint8Array;
}

export interface RequestBody extends Published {
	readonly requestId: number;
}

export function encodePublished({ topic, bytes }: Published): Uint8Array {
	const name = utf8(topic);
	return concat(Uint8Array.of(name.length), name, bytes);
}

export function decodePublished(body: Uint8Array): Published | undefined {
	const start = 1 + (body[0] ?? 0);
	if (body.length < start) return undefined;
	return { topic: utf8Text(body.subarray(1, start)), bytes: body.subarray(start) };
}

export function encodeRequest({ requestId, ...published }: RequestBody): Uint8Array {
	return concat(uint32(requestId), encodePublished(published));
}

export function decodeRequest(body: Uint8Array): RequestBody | undefined {
	const published = decodePublished(body.subarray(4));
	return published && { requestId: uint32At(body), ...published };
}

export function encodeReply(requestId: number, reply: Reply): Uint8Array {
	if (reply instanceof Uint8Array) return concat(uint32(requestId), Uint8Array.of(0), reply);
	const status = Math.max(1, (STATUS as readonly string[]).indexOf(reply.code));
	return concat(uint32(requestId), Uint8Array.of(status), utf8(reply.message));
}

export function decodeReply(body: Uint8Array): { readonly requestId: number; readonly reply: Reply } | undefined {
	if (body.length < 5) return undefined;
	const bytes = body.subarray(5);
	const status = STATUS[body[4]!];
	const reply = status === '' ? bytes : new MeshError(status ?? 'MESH_HANDLER_FAILED', utf8Text(bytes));
	return { requestId: uint32At(body), reply };
}

function uint32(value: number): Uint8Array {
	return Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value);
}

function uint32At(bytes: Uint8Array): number {
	return new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
}

function concat(...parts: readonly Uint8Array[]): Uint8Array {
	const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
	let at = 0;
	for (const part of parts) {
		whole.set(part, at);
		at += part.length;
	}
	return whole;
}
