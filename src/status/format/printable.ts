// Makes names and other text from users or the network safe to print.

const UNSAFE = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/**
 * Escapes the characters that could control a terminal, forge a line of a log, or reorder the text. Applying it again
 * changes nothing.
 */
export function printable(text: string): string {
	return text.replace(UNSAFE, (character) => {
		const hex = character.charCodeAt(0).toString(16).padStart(2, '0');
		return hex.length === 2 ? `\\x${hex}` : `\\u{${hex}}`;
	});
}
