// Makes names and other text from users or the network safe to print.

/** The two joiners are format characters too, but Persian, Indic scripts and emoji need them. */
const UNSAFE = /(?!\p{Join_Control})[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/**
 * Escapes the characters that could control a terminal, forge a line of a log, or reorder or hide text, and lone
 * surrogates, which cannot be encoded. Applying it again changes nothing.
 */
export function printable(text: string): string {
	return text.replace(UNSAFE, (character) => {
		const hex = character.codePointAt(0)!.toString(16).padStart(2, '0');
		return hex.length === 2 ? `\\x${hex}` : `\\u{${hex}}`;
	});
}
