// Decodes Serf's key requests and encodes the responses; both are carried as query payloads.

import { utf8 } from '../base/index.ts';
import { WireError } from '../swim/index.ts';
import { fieldNames } from '../wire/index.ts';
import { encode, readFields, SerfType } from './fields.ts';

const KEY_REQUEST = fieldNames('Key');
const KEY_RESPONSE = fieldNames('Keys', 'Message', 'PrimaryKey', 'Result');

/** Decodes the key in a key request. */
export function decodeKeyRequest(payload: Uint8Array): Uint8Array {
	let key = new Uint8Array(0);
	if (payload[0] !== SerfType.keyRequest) throw new WireError('unknown-type', `a key request of type ${payload[0]}`);
	readFields(payload, KEY_REQUEST, (_, reader) => {
		key = new Uint8Array(reader.view());
	});
	return key;
}

export interface KeyResponse {
	readonly keys: readonly Uint8Array[];
	/** The error message, if the operation failed. */
	readonly message: string;
	/** The primary key in a list response; otherwise empty. */
	readonly primary: Uint8Array;
	readonly done: boolean;
}

/** Keys in a response are base64 strings, unlike the key in a request. */
export function encodeKeyResponse({ keys, message, primary, done }: KeyResponse): Uint8Array {
	return encode(SerfType.keyResponse, KEY_RESPONSE, [
		(w) => {
			if (keys.length === 0) w.nil();
			else w.arrayHeader(keys.length);
			for (const key of keys) w.str(utf8(base64(key)));
		},
		(w) => w.str(utf8(message)),
		(w) => w.str(utf8(base64(primary))),
		(w) => w.bool(done),
	]);
}

function base64(bytes: Uint8Array): string {
	return Buffer.from(bytes).toString('base64');
}
