// Applies Serf's key queries to the keyring and encodes the responses (serf internal_query.go).

import { EMPTY, sameBytes } from '../base/index.ts';
import type { Keyring } from '../wire/index.ts';
import { decodeKeyRequest, encodeKeyResponse } from './key-messages.ts';

/** Error messages in Serf's wording, because `serf keys` prints them. */
const NOT_ENCRYPTED = 'No keyring to modify (encryption not enabled)';
const NO_KEYS = 'Keyring is empty (encryption not enabled)';
const BAD_SIZE = 'key size must be 16, 24 or 32 bytes';
const NOT_INSTALLED = 'Requested key is not in the keyring';
const IS_PRIMARY = 'Removing the primary key is not allowed';

/** The response, or undefined if it is not a key query. @throws {WireError} for an invalid request. */
export function answerKeyQuery(
	name: string,
	payload: Uint8Array,
	keyring: Keyring | undefined,
): Uint8Array | undefined {
	switch (name) {
		case '_serf_list-keys':
			return keyring === undefined ? errorResponse(NO_KEYS) : keyList(keyring);
		case '_serf_install-key':
			return changed(payload, keyring, install);
		case '_serf_use-key':
			return changed(payload, keyring, use);
		case '_serf_remove-key':
			return changed(payload, keyring, remove);
		default:
			return undefined;
	}
}

/** Performs the operation; returns the reason if it fails. */
type Change = (keyring: Keyring, key: Uint8Array) => string | undefined;

function changed(payload: Uint8Array, keyring: Keyring | undefined, change: Change): Uint8Array {
	if (keyring === undefined) return errorResponse(NOT_ENCRYPTED);
	const message = change(keyring, decodeKeyRequest(payload));
	return message === undefined
		? encodeKeyResponse({ keys: [], message: '', primary: EMPTY, done: true })
		: errorResponse(message);
}

function install(keyring: Keyring, key: Uint8Array): string | undefined {
	if (![16, 24, 32].includes(key.length)) return BAD_SIZE;
	try {
		keyring.add(key);
	} catch (error) {
		if (!(error instanceof RangeError)) throw error;
		return error.message;
	}
	return undefined;
}

function use(keyring: Keyring, key: Uint8Array): string | undefined {
	if (!has(keyring, key)) return NOT_INSTALLED;
	keyring.use(key);
	return undefined;
}

function remove(keyring: Keyring, key: Uint8Array): string | undefined {
	if (sameBytes(keyring.keys[0]!, key)) return IS_PRIMARY;
	keyring.remove(key);
	return undefined;
}

function has(keyring: Keyring, key: Uint8Array): boolean {
	return keyring.keys.some((own) => sameBytes(own, key));
}

function keyList({ keys }: Keyring): Uint8Array {
	return encodeKeyResponse({ keys, message: '', primary: keys[0]!, done: true });
}

function errorResponse(message: string): Uint8Array {
	return encodeKeyResponse({ keys: [], message, primary: EMPTY, done: false });
}
