// Parses the syntax of Go's regular expressions (regexp/syntax) into a tree for regexp.ts.

import { type CharTest, ignoringCase, PERL_CLASSES, POSIX_CLASSES, unicodeClass, WORD } from './regexp-classes.ts';

/** Maximum length of a pattern in code points. */
const MAX_PATTERN = 256;

/** The pattern is invalid or too large. */
export class UnsupportedPattern extends Error {
	override name = 'UnsupportedPattern';
}

export type Node =
	| { readonly kind: 'char'; readonly test: CharTest }
	/** Consumes nothing; `before` and `after` are empty at the ends of the text. */
	| { readonly kind: 'assert'; readonly test: (before: string, after: string) => boolean }
	| { readonly kind: 'sequence'; readonly parts: readonly Node[] }
	| { readonly kind: 'choice'; readonly options: readonly Node[] }
	| { readonly kind: 'repeat'; readonly part: Node; readonly min: number; readonly max: number };

/** @throws {UnsupportedPattern} */
export function parsePattern(pattern: string): Node {
	return new Parser(pattern).parse();
}

const CONTROLS: Readonly<Record<string, string>> = { a: '\x07', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

const atStart = (before: string): boolean => before === '';
const atEnd = (_: string, after: string): boolean => after === '';
const atWordEdge = (before: string, after: string): boolean => WORD(before) !== WORD(after);
const ASSERTIONS: Readonly<Record<string, (before: string, after: string) => boolean>> = {
	A: atStart,
	z: atEnd,
	b: atWordEdge,
	B: (before, after) => !atWordEdge(before, after),
};

/** A brace that does not start a count is a literal. Laziness does not change whether a text matches. */
const QUANTIFIER = /(?:([*+?])|\{(0|[1-9]\d*)(?:,(0|[1-9]\d*|))?\})\??/y;
const MAX_COUNT = 1_000;

class Parser {
	readonly #pattern: string;
	#at = 0;
	/** The letters of the flags in effect. */
	#flags = '';

	constructor(pattern: string) {
		this.#pattern = pattern;
		if ([...pattern].length > MAX_PATTERN) throw new UnsupportedPattern('too long');
	}

	parse(): Node {
		const tree = this.#choice();
		if (this.#at < this.#pattern.length) throw new UnsupportedPattern('unexpected )');
		return tree;
	}

	#choice(): Node {
		const options = [this.#sequence()];
		while (this.#take(/\|/y)) options.push(this.#sequence());
		return options.length === 1 ? (options[0] as Node) : { kind: 'choice', options };
	}

	#sequence(): Node {
		const parts: Node[] = [];
		while (!this.#take(/(?=[|)]|$)/y)) {
			const quantifier = this.#take(QUANTIFIER);
			if (quantifier) parts.push(this.#repeat(parts.pop(), quantifier));
			else parts.push(...this.#atoms());
		}
		return { kind: 'sequence', parts };
	}

	#repeat(part: Node | undefined, [, sign, low, high = low]: RegExpExecArray): Node {
		if (part === undefined || this.#take(QUANTIFIER)) throw new UnsupportedPattern('misplaced quantifier');
		const min = Number(low ?? sign === '+');
		const max = sign === '?' ? 1 : Number(high || Number.POSITIVE_INFINITY);
		if (min > max || Number(high || low) > MAX_COUNT) throw new UnsupportedPattern('invalid count');
		return { kind: 'repeat', part, min, max };
	}

	/** A quotation yields any number of nodes, and a change of flags none. */
	#atoms(): Node[] {
		const quoted = this.#take(/\\Q(.*?)(?:\\E|$)/sy);
		if (quoted) return Array.from(quoted[1]!, (char) => ({ kind: 'char', test: this.#range(codePoint(char)) }));
		if (this.#take(/\(/y)) return this.#group();
		const assertion = this.#take(/\\([AzbB])/y);
		if (assertion) return [{ kind: 'assert', test: ASSERTIONS[assertion[1]!]! }];
		const newline = this.#flags.includes('m') ? '\n' : '';
		if (this.#take(/\^/y)) return [{ kind: 'assert', test: (before) => before === '' || before === newline }];
		if (this.#take(/\$/y)) return [{ kind: 'assert', test: (_, after) => after === '' || after === newline }];
		const isDotAll = this.#flags.includes('s');
		if (this.#take(/\./y)) return [{ kind: 'char', test: (char) => isDotAll || char !== '\n' }];
		return [
			{ kind: 'char', test: this.#take(/\[/y) ? this.#class() : (this.#escapedClass() ?? this.#range(this.#char())) },
		];
	}

	/** Any other `(?` fails as a misplaced quantifier. */
	#group(): Node[] {
		const outer = this.#flags;
		const [, set = '', cleared = '', end] = this.#take(/\?P?<\w+>|\?([imsU]*)(-[imsU]+)?([:)])/y) ?? [];
		this.#flags = [...outer, ...set].filter((flag) => !cleared.includes(flag)).join('');
		if (end === ')') return [];
		const inner = this.#choice();
		if (!this.#take(/\)/y)) throw new UnsupportedPattern('missing )');
		this.#flags = outer;
		return [inner];
	}

	#class(): CharTest {
		const isNegated = this.#take(/\^/y) !== null;
		// A closing bracket in first position is part of the class.
		const tests = [this.#classMember()];
		while (!this.#take(/]/y)) tests.push(this.#classMember());
		return (char) => tests.some((test) => test(char)) !== isNegated;
	}

	#classMember(): CharTest {
		const posix = this.#take(/\[:(\^?)(.*?):]/sy);
		const named = posix ? this.#set(POSIX_CLASSES.get(posix[2]!), posix[1] === '^') : this.#escapedClass();
		if (named) return named;
		const low = this.#char();
		return this.#range(low, this.#take(/-(?!])/y) ? this.#char() : low);
	}

	#escapedClass(): CharTest | undefined {
		const [, perl] = this.#take(/\\([dsw])/iy) ?? [];
		if (perl) return this.#set(PERL_CLASSES.get(perl.toLowerCase()), perl !== perl.toLowerCase());
		const [, p, caret, name, letter = ''] = this.#take(/\\(p)(?:\{(\^?)(.*?)\}|(.))/iy) ?? [];
		return p ? this.#set(unicodeClass(name ?? letter), (p === 'P') !== (caret === '^')) : undefined;
	}

	/** Reads a literal or escaped character, and returns its code point. */
	#char(): number {
		const [, octal, short, long] = this.#take(/\\(?:([0-7]{2,3}|0)|x([\dA-Fa-f]{2})|x\{([\dA-Fa-f]+)\})/y) ?? [];
		const digits = octal ?? short ?? long;
		if (digits) return Number.parseInt(digits, octal ? 8 : 16);
		const [, literal, escaped = ''] = this.#take(/([^\\])|\\(.)/suy) ?? [];
		const char = literal ?? CONTROLS[escaped] ?? (/[^\dA-Za-z\x80-\uffff]/.test(escaped) ? escaped : undefined);
		if (char === undefined) throw new UnsupportedPattern(escaped ? `escape \\${escaped}` : 'ends too early');
		return codePoint(char);
	}

	#range(low: number, high = low): CharTest {
		if (low > high || high > 0x10ffff) throw new UnsupportedPattern('invalid range');
		return this.#set((char) => codePoint(char) >= low && codePoint(char) <= high, false);
	}

	/** As in Go, case folding comes before negation. */
	#set(test: CharTest | undefined, isNegated: boolean): CharTest {
		if (test === undefined) throw new UnsupportedPattern('unknown class');
		const folded = this.#flags.includes('i') ? ignoringCase(test) : test;
		return isNegated ? (char) => !folded(char) : folded;
	}

	/** Consumes the token if it comes next. It must have the flag `y`. */
	#take(token: RegExp): RegExpExecArray | null {
		token.lastIndex = this.#at;
		const match = token.exec(this.#pattern);
		if (match) this.#at = token.lastIndex;
		return match;
	}
}

function codePoint(char: string): number {
	return char.codePointAt(0) as number;
}
