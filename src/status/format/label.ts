// Shortens text from users or the network for display.

import { printable } from './printable.ts';

/** At most `max` characters of the text, safe to print. */
export function label(text: string, max = 200): string {
	if (text.length <= max) return printable(text);
	// Half of a surrogate pair is not valid in JSON or UTF-8.
	return `${printable(text.slice(0, max - 1).replace(/[\ud800-\udbff]$/, ''))}…`;
}
