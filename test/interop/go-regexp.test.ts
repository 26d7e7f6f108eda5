// The regular expressions of Serf filters, compared with Go's on random combinations of its whole syntax.

import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { randomBelow, seededRandom } from '../../src/base/index.ts';
import { matches } from '../../src/serf/regexp.ts';
import { UnsupportedPattern } from '../../src/serf/regexp-parser.ts';
import { describeWith } from './support/programs.ts';

const POSIX = 'alnum alpha ascii blank cntrl digit graph lower print punct space upper word xdigit ^lower none';
const TOKENS = [
	...String.raw`a w k S é ß σ i 1 - . ^ $ | * + ? *? { } {2} {1,} {0,2} {,2} {02} {2,1} {1001} ( ) (a|b) (?: (?P<n> (?<n>a) (?P<>a)
	(?i) (?i) (?-i) (?s) (?m) (?U) (?i:W) (?i-s: (?) (?-) (?i-) (?= [ [^ ] [a-z] [^k] [\d-z] [a-\d] [\pL1] [^\W] [\b] [: :]
	\d \D \s \S \w \W \b \B \A \z \Z \C \n \_ \. \e \0 \1 \12 \167 \8 \x77 \x7 \x{212a} \x{} \x{110000} \Q \E \Q.*\E
	\pL \PL \pN \p{Lu} \P{Ll} \p{^Lu} \P{^Greek} \p{latin} \p{Any} \p{ASCII} \p{Letter} \p{UppercaseLetter} \p{Nope} \p`.split(
		/\s+/,
	),
	...POSIX.split(' ').map((name) => `[[:${name}:]]`),
];
const TEXTS = ['', 'web', 'WEB', 'aa', 'a\nw', 'a.*', 'w-1', 'a{,2}', ...'aAkKsſÉẞςΣıİI1_ \n\v\0:]😀\u212a'];

function resultOf(pattern: string): string {
	try {
		return TEXTS.map((text) => Number(matches(pattern, text))).join('');
	} catch (error) {
		if (error instanceof UnsupportedPattern) return 'invalid';
		throw error;
	}
}

describeWith('go', "Go's regexp", () => {
	it('accepts the same patterns and matches the same texts', () => {
		const random = seededRandom(1);
		const token = (): string => TOKENS[randomBelow(random, TOKENS.length)]!;
		const patterns = [
			...TOKENS.flatMap((each) => [each, `(?i)${each}`, `[${each}]`, `(?ms)${each}w`]),
			...Array.from({ length: 10_000 }, (_, i) => Array.from({ length: 2 + (i % 4) }, token).join('')),
		];
		const input = JSON.stringify({ patterns, texts: TEXTS });
		const cwd = new URL('peers', import.meta.url);
		const expected = execFileSync('go', ['run', './regexp'], { cwd, input, encoding: 'utf8' }).split('\n');
		expect(patterns.filter((pattern, i) => resultOf(pattern) !== expected[i])).toEqual([]);
	}, 120_000);
});
