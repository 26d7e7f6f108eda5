// Checks the size of JSON text before it is parsed. `JSON.parse` needs up to 30 times the size of its input, and cannot
// be stopped; `JSON.stringify` overflows the stack for a deeply nested value.

/** Maximum numbers in one text. An absent one has no limit. */
export interface JsonLimits {
	readonly values?: number;
	/** Lists and mappings. */
	readonly collections?: number;
	/** Different names of fields. */
	readonly names?: number;
}

/** Nesting limit of JSON and YAML. */
export const DEPTH_MAX = 32;
export const TOO_DEEP: string = `values are nested deeper than the limit of ${DEPTH_MAX} levels`;

const [LINE_FEED, QUOTE, BACKSLASH] = [0x0a, 0x22, 0x5c];

/** A clause that names the first limit that the text exceeds, if there is one. `subject` is the text in that clause. */
export function jsonSizeProblem(json: string, subject: string, limits: JsonLimits = {}): string | undefined {
	const { values: valuesMax = Infinity, collections: collectionsMax = Infinity, names: namesMax = Infinity } = limits;
	const tooMany = (limit: number, what: string): string => `${subject} exceeds the limit of ${limit} ${what}`;
	const names = new Set<string>();
	let [depth, values, collections, stringStart] = [0, 0, 0, 0];
	for (let at = 0; at < json.length; at = afterJsonToken(json, at)) {
		const token = json[at];
		if (token === '"') stringStart = at;
		if (token === ',' && ++values > valuesMax) return tooMany(valuesMax, 'values');
		if (token === ':') {
			if (names.add(json.slice(stringStart, at)).size > namesMax) return tooMany(namesMax, 'different names');
			stringStart = at;
		}
		if (token === ']' || token === '}') depth--;
		if (token === '[' || token === '{') {
			if (++collections > collectionsMax) return tooMany(collectionsMax, 'lists and mappings');
			if (++depth > DEPTH_MAX) return TOO_DEEP;
		}
	}
	return undefined;
}

/** The index after the character or whole string at `at`. A string without a closing quote ends with its line. */
export function afterJsonToken(text: string, at: number): number {
	if (text.charCodeAt(at) !== QUOTE) return at + 1;
	for (let end = at + 1; end < text.length; end++) {
		const code = text.charCodeAt(end);
		if (code === QUOTE || code === LINE_FEED) return end + 1;
		if (code === BACKSLASH) end++;
	}
	return text.length;
}
