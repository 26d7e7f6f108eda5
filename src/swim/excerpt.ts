// Shortens the values that error messages repeat, because an argument can have any size.

/** Enough for every valid member name and host name. */
const LENGTH_MAX = 256;

/** The text, or its start and its length. `write` formats the part that is shown. */
export function excerpt(text: string, write: (shown: string) => string = String): string {
	if (text.length <= LENGTH_MAX) return write(text);
	// The copy keeps the message from holding the whole text in memory.
	return `${write([...text.slice(0, LENGTH_MAX)].join(''))}… (${text.length} characters)`;
}

/** Like `JSON.stringify`, but short. */
export function quote(value: unknown): string {
	return typeof value === 'string' ? excerpt(value, JSON.stringify) : excerpt(String(JSON.stringify(value)));
}
