// Parses JSON with comments and trailing commas.

/** Matches strings too, so that their content is not changed. */
const STRING = /"(?:[^"\\\n]|\\.)*"?/.source;
const COMMENT = /(?<![^\s,{}[\]"])(?:\/\/[^\n]*|\/\*[\s\S]*?(?:\*\/|$))/.source;
const LAST_COMMA = /,(?=\s*[}\]])/.source;

/** Nesting limit of JSON and YAML files. */
export const DEPTH_MAX = 32;

/** Above the largest valid scenarios. `JSON.parse` needs up to 30 times the size of its input, and cannot be stopped. */
const VALUES_MAX = 10_000_000;
const COLLECTIONS_MAX = 2_500_000;
const NAMES_MAX = 100_000;

/** @throws {SyntaxError} */
export function parseJson(text: string): unknown {
	const json = without(LAST_COMMA, withoutJsonComments(text));
	checkSize(json);
	return JSON.parse(json);
}

function checkSize(json: string): void {
	const tokens = new RegExp(`${STRING}|[[\\]{},:]`, 'g');
	const names = new Set<string>();
	let [depth, values, collections, previous] = [0, 0, 0, ''];
	for (let found = tokens.exec(json); found; found = tokens.exec(json)) {
		const token = found[0];
		if (token === ',' && ++values > VALUES_MAX) throw tooMany(VALUES_MAX, 'values');
		if (token === ':' && names.add(previous).size > NAMES_MAX) throw tooMany(NAMES_MAX, 'different names');
		if (token === ']' || token === '}') depth--;
		if (token === '[' || token === '{') {
			if (++collections > COLLECTIONS_MAX) throw tooMany(COLLECTIONS_MAX, 'lists and mappings');
			if (++depth > DEPTH_MAX) throw new SyntaxError(`values are nested deeper than the limit of ${DEPTH_MAX} levels`);
		}
		previous = token;
	}
}

function tooMany(limit: number, what: string): SyntaxError {
	return new SyntaxError(`the file exceeds the limit of ${limit} ${what}`);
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

/** Replaces matches by spaces, so that line numbers stay the same. `replace` would keep every string in memory. */
function without(pattern: string, text: string): string {
	if (!new RegExp(pattern).test(text)) return text;
	let [result, end] = ['', 0];
	for (const { 0: found, index } of text.matchAll(new RegExp(`${STRING}|${pattern}`, 'g'))) {
		if (found.startsWith('"')) continue;
		result += text.slice(end, index) + found.replace(/[^\n]/g, ' ');
		end = index + found.length;
	}
	return result + text.slice(end);
}
