// The headers of a message: a few named strings, such as a trace context, encoded as a JSON object.

import { Buffer } from 'node:buffer';
import { utf8Text } from '../../base/index.ts';

export const HEADER_BYTES_MAX = 512;

/**
 * Encodes the headers in their order, and drops those that are not strings or do not fit. Returns undefined if none
 * remains.
 */
export function encodeHeaders(headers: object, onDrop: (name: string) => void): Uint8Array | undefined {
	const kept: string[] = [];
	// Starts at 1 for the opening brace. Each header adds one more byte, for a comma or the closing brace.
	let length = 1;
	for (const [name, value] of Object.entries(headers)) {
		const header = typeof value === 'string' ? `${JSON.stringify(name)}:${JSON.stringify(value)}` : undefined;
		const lengthWith = length + Buffer.byteLength(header ?? '') + 1;
		if (header === undefined || lengthWith > HEADER_BYTES_MAX) onDrop(name);
		else {
			kept.push(header);
			length = lengthWith;
		}
	}
	return kept.length === 0 ? undefined : Buffer.from(`{${kept.join(',')}}`);
}

/** Never throws: what is invalid or too large yields no headers. */
export function decodeHeaders(bytes: Uint8Array | undefined): Record<string, string> {
	if (bytes === undefined || bytes.length > HEADER_BYTES_MAX) return {};
	try {
		const headers: unknown = JSON.parse(utf8Text(bytes));
		return isTexts(headers) ? headers : {};
	} catch {
		return {};
	}
}

function isTexts(value: unknown): value is Record<string, string> {
	if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
	return Object.values(value).every((each) => typeof each === 'string');
}
