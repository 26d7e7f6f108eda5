// Escapes the characters in names that change the direction of text, and restores them for requests to the node.

import { printable } from '../../src/base/index.ts';

const DIRECTION = /\p{Bidi_Control}/gu;
const ESCAPED_DIRECTION = /\\u\{(61c|200[ef]|202[a-e]|206[6-9])\}/g;

/** Parses a document of the node. Characters that set the direction of text are escaped, as in the terminal. */
export function parseEscaped<T>(json: string): T {
	return JSON.parse(json.replace(DIRECTION, (character) => `\\${printable(character)}`));
}

/** Reverses the escaping, for a name that is used as a key or sent to the node. */
export function original(text: string): string {
	return text.replace(ESCAPED_DIRECTION, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}
