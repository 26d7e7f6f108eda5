// Splits a file that arrives in chunks into lines, with bounded memory.

export interface Line {
	/** From 1. */
	readonly number: number;
	/** Undefined if the line is longer than any record. */
	readonly text: string | undefined;
	/** False for a last line without a line feed. */
	readonly isTerminated: boolean;
}

const LINE_FEED = 0x0a;
/** The longest line is a header, with about 300 bytes per member. */
export const LINE_BYTES_MAX = 67_108_864;

/** Omits blank lines. */
export function* linesOf(chunks: Iterable<Uint8Array>): Generator<Line> {
	const parts: Buffer[] = [];
	let [number, length] = [1, 0];
	const add = (part: Buffer): void => {
		length += part.length;
		if (length <= LINE_BYTES_MAX) parts.push(part);
		else parts.length = 0;
	};
	const take = (isTerminated: boolean): Line => {
		const text = length <= LINE_BYTES_MAX ? Buffer.concat(parts.splice(0)).toString().trim() : undefined;
		length = 0;
		return { number: number++, text, isTerminated };
	};
	for (const chunk of chunks) {
		const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
		let start = 0;
		for (let end = bytes.indexOf(LINE_FEED); end >= 0; end = bytes.indexOf(LINE_FEED, start)) {
			add(bytes.subarray(start, end));
			start = end + 1;
			const line = take(true);
			if (line.text !== '') yield line;
		}
		add(bytes.subarray(start));
	}
	const last = take(false);
	if (last.text !== '') yield last;
}
