// Shortens text without cutting a character in two, such as the values of any size that error messages repeat.

/** Enough for every valid member name and host name. */
const LENGTH_MAX = 256;

/** The first `length` UTF-16 code units, or one fewer: half of a surrogate pair cannot be encoded as UTF-8. */
export function textStart(text: string, length: number): string {
	return text.slice(0, isInsideCharacter(text, length) ? length - 1 : length);
}

/** Like {@link textStart}, for the last code units. */
export function textEnd(text: string, length: number): string {
	const from = Math.max(0, text.length - length);
	return text.slice(isInsideCharacter(text, from) ? from + 1 : from);
}

function isInsideCharacter(text: string, index: number): boolean {
	return (text.codePointAt(index - 1) ?? 0) > 0xffff;
}

/** The text, or its start and its length. `write` formats the part that is shown. */
export function excerpt(text: string, write: (shown: string) => string = String): string {
	if (text.length <= LENGTH_MAX) return write(text);
	// The copy keeps the message from holding the whole text in memory.
	return `${write([...textStart(text, LENGTH_MAX)].join(''))}… (${text.length} characters)`;
}

/** Like `JSON.stringify`, but short. */
export function quote(value: unknown): string {
	return typeof value === 'string' ? excerpt(value, JSON.stringify) : excerpt(String(JSON.stringify(value)));
}
