// Parses JSON with comments and trailing commas.

/** Matches strings too, so that their content is not changed. */
const STRING = /"(?:[^"\\\n]|\\.)*"?/.source;
const COMMENT = /(?<![^\s,{}[\]"])(?:\/\/[^\n]*|\/\*[\s\S]*?(?:\*\/|$))/.source;
const LAST_COMMA = /,(?=\s*[}\]])/.source;

/** Nesting limit of JSON and YAML files. */
export const DEPTH_MAX = 32;

/** @throws {SyntaxError} */
export function parseJson(text: string): unknown {
	const json = without(LAST_COMMA, withoutJsonComments(text));
	let depth = 0;
	for (const [token] of json.matchAll(new RegExp(`${STRING}|[[\\]{}]`, 'g'))) {
		if (token === '[' || token === '{') depth++;
		if (token === ']' || token === '}') depth--;
		if (depth > DEPTH_MAX) throw new SyntaxError(`values are nested deeper than the limit of ${DEPTH_MAX} levels`);
	}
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
function without(pattern: string, text: string): string {
	return text.replace(new RegExp(`${STRING}|${pattern}`, 'g'), (found) =>
		found.startsWith('"') ? found : found.replace(/[^\n]/g, ' '),
	);
}
