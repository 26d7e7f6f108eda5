// Shortens text from users or the network for display.

import { textStart } from './excerpt.ts';
import { printable } from './printable.ts';

/** At most `max` characters of the text, safe to print. */
export function label(text: string, max = 200): string {
	if (text.length <= max) return printable(text);
	return `${printable(textStart(text, max - 1))}…`;
}
