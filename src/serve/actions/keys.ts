// Request and response of the action MeshKeys, which lists and changes the keys of a node.

import type { Body } from './body.ts';
import { invalid } from './error.ts';

const OPERATIONS = ['list', 'install', 'use', 'remove'] as const;
export type KeyOperation = (typeof OPERATIONS)[number];

export interface KeysRequest {
	readonly op: KeyOperation;
	/** The key in base64, or for an installed key the first four hex digits of its hash. */
	readonly key?: string;
	/** For `install`: the key, encrypted by another member. */
	readonly sealed?: string;
}

export interface KeysResult {
	/** Name of the member that answers. */
	readonly member: string;
	/** The first four hex digits of the hash of the requested key, if there was one. */
	readonly key?: string;
	/** The installed keys, the encrypting one first. */
	readonly keys: readonly {
		readonly key: string;
		readonly bits: number;
		readonly primary: boolean;
		/** Time since something was last decrypted with the key; `null` = never. */
		readonly heardMsAgo: number | null;
	}[];
	/** After `install`: the new key, encrypted with the current one, to send it to other members. */
	readonly sealed?: string;
}

const MAX_TEXT_BYTES = 512;

/** Whether the request changes keys; only `list` does not. */
export function changesKeys(body: Body): boolean {
	return body.op !== 'list';
}

/** @throws {FlightError} `INVALID_ARGUMENT`, without quoting the input, which can contain a key. */
export function keysRequest(body: Body): KeysRequest {
	const op = OPERATIONS.find((each) => each === body.op);
	if (op === undefined) throw invalid(`body.op: must be one of ${OPERATIONS.join(', ')}`);
	const [key, sealed] = [secret(body, 'key'), secret(body, 'sealed')];
	if (sealed !== undefined && op !== 'install') throw invalid(`body.sealed: not allowed for ${op}`);
	if (op === 'install' ? (key === undefined) === (sealed === undefined) : op !== 'list' && key === undefined) {
		throw invalid(op === 'install' ? 'body: install needs key or sealed' : `body.key: required for ${op}`);
	}
	return { op, ...(key !== undefined && { key }), ...(sealed !== undefined && { sealed }) };
}

function secret(body: Body, name: 'key' | 'sealed'): string | undefined {
	const value = body[name];
	if (value === undefined) return undefined;
	if (typeof value === 'string' && value !== '' && Buffer.byteLength(value) <= MAX_TEXT_BYTES) return value;
	throw invalid(`body.${name}: must be a text of 1 to ${MAX_TEXT_BYTES} bytes (the value is not shown)`);
}
