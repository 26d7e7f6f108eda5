// The records of registries, and their limits (X34: registries).

import { Buffer } from 'node:buffer';
import { utf8Text } from '../../base/index.ts';

/** docs/limits.md explains them. */
export const REGISTRY_LIMITS = {
	open: 1_024,
	nameBytes: 128,
	ownBytes: 2_097_152,
	heldBytes: 268_435_456,
	unreported: 1_048_576,
} as const;

/** `session` is the sender's, and `to` the recipient's. `room` is the memory that a reader has left for the snapshot. */
export type Header =
	| { type: 'open'; session: number; read: boolean; room?: number }
	| { type: 'accept'; to: number; session: number; read: boolean }
	| { type: 'decline'; to: number }
	| { type: 'slice'; to: number; snapshot: number; index: number; number: number; last: boolean }
	| { type: 'change' };

/** The change `number` of the entry that the change `id` has added. Without a key, it removes the entry. */
export type Line = { number: number; id: number; key: string | undefined; value: unknown; bytes: number };

export type RegistryRecord = Header & { registry: string; lines: readonly Line[] };

const count = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;
const flag = (value: unknown): boolean => typeof value === 'boolean';
const FIELDS = new Map<Header['type'], Record<string, typeof flag>>([
	['open', { session: count, read: flag, room: (value) => value === undefined || count(value) }],
	['accept', { to: count, session: count, read: flag }],
	['decline', { to: count }],
	['slice', { to: count, snapshot: count, index: count, number: count, last: flag }],
	['change', {}],
]);

export function encodeRecord(registry: string, header: Header, lines: readonly string[] = []): Uint8Array {
	return Buffer.from([JSON.stringify({ registry, ...header }), ...lines].join('\n'));
}

/** Undefined for a malformed record or an unknown type. */
export function decodeRegistryRecord(body: Uint8Array, withLines = true): RegistryRecord | undefined {
	if (body.length > 2 * REGISTRY_LIMITS.ownBytes) return undefined;
	try {
		const [first, ...rest] = utf8Text(body).split('\n');
		const header = JSON.parse(first!);
		const hasFields = Object.entries(FIELDS.get(header.type)!).every(([name, isValid]) => isValid(header[name]));
		if (!hasFields || !isRegistryName(header.registry)) return undefined;
		return { ...header, lines: withLines ? rest.map(decodeLine) : [] };
	} catch {
		return undefined;
	}
}

/** @throws if it is malformed. */
export function decodeLine(text: string): Line {
	const [number, id, key, value] = JSON.parse(text);
	if (!count(number) || !count(id) || (key !== undefined && typeof key !== 'string')) throw new TypeError(text);
	return { number, id, key, value, bytes: Buffer.byteLength(text) };
}

export function isRegistryName(name: unknown): boolean {
	return typeof name === 'string' && name !== '' && Buffer.byteLength(name) <= REGISTRY_LIMITS.nameBytes;
}
