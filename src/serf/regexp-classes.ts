// The named character classes and the case folding of Go's regular expressions.

export type CharTest = (char: string) => boolean;

/** A native expression for a single character cannot backtrack. */
const oneOf =
	(set: RegExp): CharTest =>
	(char) =>
		set.test(char);

export const WORD: CharTest = oneOf(/\w/);

export const PERL_CLASSES: ReadonlyMap<string, CharTest> = new Map([
	['d', oneOf(/\d/)],
	['s', oneOf(/[\t\n\f\r ]/)],
	['w', WORD],
]);

export const POSIX_CLASSES: ReadonlyMap<string, CharTest> = new Map([
	['alnum', oneOf(/[0-9A-Za-z]/)],
	['alpha', oneOf(/[A-Za-z]/)],
	['ascii', (char) => char <= '\x7f'],
	['blank', oneOf(/[\t ]/)],
	['cntrl', (char) => char < ' ' || char === '\x7f'],
	['digit', oneOf(/\d/)],
	['graph', oneOf(/[!-~]/)],
	['lower', oneOf(/[a-z]/)],
	['print', oneOf(/[ -~]/)],
	['punct', oneOf(/[!-/:-@[-`{-~]/)],
	['space', oneOf(/[\t-\r ]/)],
	['upper', oneOf(/[A-Z]/)],
	['word', WORD],
	['xdigit', oneOf(/[0-9A-Fa-f]/)],
]);

/** Properties whose JavaScript name is neither a capitalized category nor a script. */
const SPECIAL_PROPERTIES = ['Any', 'Assigned', 'ASCII', 'LC', 'cntrl', 'digit', 'punct'];
/** Holds only valid properties, so it is bounded. */
const properties = new Map<string, CharTest>();

/** The class `\p{name}`: a general category or a script, in any case. Undefined for an unknown name. */
export function unicodeClass(name: string): CharTest | undefined {
	if (!/^[A-Za-z_ -]+$/.test(name)) return undefined;
	const lower = name.toLowerCase();
	const words = lower.replace(/(letter|mark|number|punctuation|symbol|separator|use)$/, ' $1').match(/[a-z]+/g) ?? [];
	const title = words.map((word) => word[0]!.toUpperCase() + word.slice(1)).join('_');
	const special = SPECIAL_PROPERTIES.find((each) => each.toLowerCase() === lower);
	if (properties.has(title)) return properties.get(title);
	for (const property of [special ?? `gc=${title}`, `sc=${title}`]) {
		try {
			return properties.set(title, oneOf(new RegExp(`\\p{${property}}`, 'u'))).get(title);
		} catch {
			// Not a property of this kind.
		}
	}
	return undefined;
}

/** The last code point that has another case. */
const LAST_CASED = 0x1e943;
let caseVariants: ReadonlyMap<string, readonly string[]> | undefined;

/** Extends a class by Unicode's simple case folding, in which `k`, `K` and the Kelvin sign are equal. */
export function ignoringCase(test: CharTest): CharTest {
	caseVariants ??= findCaseVariants();
	const variants = caseVariants;
	return (char) => variants.get(char)?.some(test) ?? test(char);
}

function findCaseVariants(): ReadonlyMap<string, readonly string[]> {
	const variants = new Map<string, string[]>();
	for (let code = 0; code <= LAST_CASED; code++) {
		const char = String.fromCodePoint(code);
		// The dotless i folds only in Turkish.
		if (!/\p{Changes_When_Casemapped}/u.test(char) || char === 'ı') continue;
		const upper = char.toUpperCase();
		const folded = (upper.length === char.length ? upper : char).toLowerCase();
		if (folded === char || folded.length !== char.length) continue;
		const group = variants.get(folded) ?? [folded];
		group.push(char);
		variants.set(folded, group).set(char, group);
	}
	return variants;
}
