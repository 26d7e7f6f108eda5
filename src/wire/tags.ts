// Tags in a member's Meta, in Serf's encoding: `ff` and a msgpack map of strings.

import { compareBytes, type OwnBytes, utf8, utf8Text } from '../base/index.ts';
import { WireError } from '../swim/index.ts';
import { MsgpackReader } from './msgpack-reader.ts';
import { MsgpackWriter } from './msgpack-writer.ts';

const TAGS_MAGIC = 0xff;
/** memberlist net.go: MetaMaxSize. */
export const MAX_META_BYTES = 512;

const reader = new MsgpackReader();

/** Encodes tags as a Meta. @throws {RangeError} when they exceed 512 bytes. */
export function encodeTags(tags: Readonly<Record<string, string>>): OwnBytes {
	const writer = new MsgpackWriter(MAX_META_BYTES);
	writer.byte(TAGS_MAGIC);
	writeTags(writer, tags);
	if (writer.at > MAX_META_BYTES) {
		throw new RangeError(`tags: ${writer.at} bytes encoded; at most ${MAX_META_BYTES} are allowed`);
	}
	return writer.copy();
}

/** Writes the map of strings. Keys are sorted in byte order, so equal tags give equal bytes. */
export function writeTags(writer: MsgpackWriter, tags: Readonly<Record<string, string>>): void {
	const entries = Object.entries(tags).map(([key, value]) => ({ key: utf8(key), value: utf8(value) }));
	entries.sort((a, b) => compareBytes(a.key, b.key));
	writer.mapHeader(entries.length);
	for (const { key, value } of entries) {
		writer.str(key);
		writer.str(value);
	}
}

/**
 * Decodes tags for display. A Meta in another format becomes one tag `role`, as in Serf; an invalid map gives no
 * tags. Do not encode the result again to forward it: only the original bytes are the member's Meta.
 */
export function decodeTags(meta: Uint8Array): Readonly<Record<string, string>> {
	if (meta.length === 0) return {};
	if (meta[0] !== TAGS_MAGIC) return { role: utf8Text(meta) };
	try {
		return readTags(meta);
	} catch (error) {
		if (error instanceof WireError) return {};
		throw error;
	}
}

function readTags(meta: Uint8Array): Readonly<Record<string, string>> {
	reader.reset(meta, 1);
	// The number of pairs needs no limit, because reading stops at the end of the bytes.
	const pairs: [string, string][] = [];
	for (let left = reader.mapHeader(); left > 0; left--) pairs.push([utf8Text(reader.view()), utf8Text(reader.view())]);
	// Assignment would mishandle a tag named `__proto__`.
	return Object.fromEntries(pairs);
}
