// Reads the list of keys for `ring -`, in the encodings and line ends that editors and shells write.

import { decodeStream, TextFileError } from '../config/index.ts';
import { usageError } from './errors.ts';

/** A longer line is not a key; probably the wrong file. */
const MAX_LINE = 65_536;
/** A carriage return at the end of a chunk waits, because its line feed may follow. */
const LINE_END = /\r?\n|\r(?!$)/;
const HINT = 'pass one key per line, for example: cut -f1 keys.tsv | longbow-mesh ring -';

/** Yields the keys in batches, which is faster than one at a time. */
export async function* keyLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<string[]> {
	let rest = '';
	try {
		for await (const text of decodeStream(input)) {
			const lines = (rest + text).split(LINE_END);
			rest = lines.pop() ?? '';
			if (rest.length > MAX_LINE) throw usageError(`a line on stdin is longer than ${MAX_LINE} characters`, HINT);
			if (lines.length > 0) yield lines.map(keyOf);
		}
	} catch (error) {
		throw error instanceof TextFileError ? usageError(`stdin: ${error.message}`, HINT) : error;
	}
	if (rest !== '') yield [keyOf(rest)];
}

/** Each of several concatenated files can begin with a byte-order mark. */
function keyOf(line: string): string {
	return line.replace(/^\uFEFF|\r$/g, '');
}
