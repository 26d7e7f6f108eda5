// Parses JSON with comments and trailing commas.

import { afterJsonToken, type JsonLimits, jsonSizeProblem } from '../../src/base/index.ts';

/** A pattern to remove wherever it occurs outside a string. `first` is the first character of every match. */
interface Removable {
	readonly first: string;
	readonly pattern: RegExp;
}

const COMMENT: Removable = { first: '/', pattern: /(?<![^\s,{}[\]"])(?:\/\/[^\r\n]*|\/\*[\s\S]*?(?:\*\/|$))/ };
const LAST_COMMA: Removable = { first: ',', pattern: /,(?=\s*[}\]])/ };

/** Above the largest valid scenarios. */
const LIMITS: JsonLimits = { values: 10_000_000, collections: 2_500_000, names: 100_000 };

/** @throws {SyntaxError} */
export function parseJson(text: string): unknown {
	const json = without(LAST_COMMA, withoutJsonComments(text));
	const problem = jsonSizeProblem(json, 'the file', LIMITS);
	if (problem !== undefined) throw new SyntaxError(problem);
	return JSON.parse(json);
}

/** `undefined` if the text is anything else. The error is dropped because it quotes the input, which may be a key. */
export function parseJsonStrings(text: string): readonly string[] | undefined {
	try {
		const value = parseJson(text);
		return Array.isArray(value) && value.every((entry) => typeof entry === 'string') ? value : undefined;
	} catch {
		return undefined;
	}
}

/** Text that is not JSON is returned unchanged, because in YAML two slashes can start a value. */
export function withoutJsonComments(text: string): string {
	return /^\s*([{[]|\/[/*])/.test(text) ? without(COMMENT, text) : text;
}

/** Replaces matches by spaces, so that line numbers stay the same. */
function without({ first, pattern }: Removable, text: string): string {
	if (!pattern.test(text)) return text;
	const sticky = new RegExp(pattern, 'y');
	let [result, end] = ['', 0];
	for (let at = 0; at < text.length; at = Math.max(end, afterJsonToken(text, at))) {
		if (text[at] !== first) continue;
		sticky.lastIndex = at;
		if (!sticky.test(text)) continue;
		result +=
			text.slice(end, at) + text.slice(at, sticky.lastIndex).replace(/[^\n]+/g, ({ length }) => ' '.repeat(length));
		end = sticky.lastIndex;
	}
	return result + text.slice(end);
}
