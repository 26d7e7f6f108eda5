// Generates texts and JSON for requests: valid values, so that an action gets past its first check, and invalid ones.

import * as fc from 'fast-check';
import { CHECK_IDS } from '../../../src/serve/doctor/index.ts';

/** The names of the members, which are also their tags. The first one serves the requests. */
export const NAMES: readonly string[] = [
	'self😀\r\nX-Name: "\\€',
	`${'x'.repeat(57)}😀😀😀😀`,
	'\udc00\0\x1b[2J\u202e%zz',
	'__proto__',
	'\x7f'.repeat(100),
];
export const TOPIC = 'echo';

const WORDS = [...NAMES, ...CHECK_IDS, TOPIC, 'list', 'install', 'use', 'remove', 'w', 'meta', 'constructor', 'true'];
const FORMATS = ['0', '1', '3', '1e9', 'a=b', '1970-01-01T00:00:00Z', '9999-12-31T23:59:60Z'];
const HOSTS = ['127.0.0.1:1', '[::1]:2', '1.2.3.4.5', 'xn--a', 'localhost:99999'];
const PIECES = [
	...['\ud800', '\udbff', '\udc00', '\udfff', '😀', '€', 'é', '\u0301', '\u2028', '\u202e', '\ufeff', '\uffff'],
	...['\0', '\t', '\n', '\r\n', '\x1b', '\x7f', '\x85', ' ', '"', '\\', '%', '%ff', '%ed%a0%80', '/', '..', ':', '['],
	...['=', '&', '?', '#', ',', '@', 'a', '-1'],
];

const piece = fc.constantFrom(...PIECES);
const word = fc.constantFrom(...WORDS, ...FORMATS, ...HOSTS);

export const text: fc.Arbitrary<string> = fc.oneof(
	{ weight: 4, arbitrary: word },
	{ weight: 3, arbitrary: fc.array(fc.oneof(piece, word), { maxLength: 4 }).map((parts) => parts.join('')) },
	// Messages shorten a value at some length. With an odd and an even start, one of the two has an emoji there.
	{ weight: 2, arbitrary: fc.tuple(fc.nat(1), fc.nat(140)).map(([x, emoji]) => 'x'.repeat(x) + '😀'.repeat(emoji)) },
	{ weight: 1, arbitrary: fc.tuple(piece, fc.constantFrom(40, 100, 1_000, 70_000)).map(([a, n]) => a.repeat(n)) },
);

const quoted = text.map((each) => JSON.stringify(each));
const scalar = fc.constantFrom('null', 'true', 'false', '0', '1', '3', '-0', '-1', '1.5', '1e999', '9007199254740993');
const nested = fc
	.tuple(fc.constantFrom(31, 33, 3_000, 10_000), fc.boolean())
	.map(
		([depth, isList]) => (isList ? '['.repeat(depth) : '{"":'.repeat(depth)) + 0 + (isList ? ']' : '}').repeat(depth),
	);

/** As JSON text, because `JSON.stringify` cannot write all of these. */
const value = fc.oneof(
	{ weight: 5, arbitrary: quoted },
	{ weight: 3, arbitrary: scalar },
	{ weight: 2, arbitrary: fc.array(fc.oneof(quoted, quoted, scalar), { maxLength: 3 }).map((all) => `[${all}]`) },
	{ weight: 2, arbitrary: objectOf(text, fc.oneof(quoted, quoted, scalar)) },
	{ weight: 2, arbitrary: nested },
);

/** Mostly one of the `known` names. */
export function nameOf(known: readonly string[]): fc.Arbitrary<string> {
	return known.length === 0 ? text : fc.oneof({ weight: 9, arbitrary: fc.constantFrom(...known) }, text);
}

/** Mostly a JSON object with some of these fields. */
export function bodyWith(fields: readonly string[]): fc.Arbitrary<string> {
	return fc.oneof({ weight: 12, arbitrary: objectOf(nameOf(fields), value) }, value, text, fc.constant(''));
}

function objectOf(name: fc.Arbitrary<string>, content: fc.Arbitrary<string>): fc.Arbitrary<string> {
	const field = fc.tuple(name, content).map(([key, json]) => `${JSON.stringify(key)}:${json}`);
	return fc.array(field, { maxLength: 3 }).map((fields) => `{${fields}}`);
}

/** Mostly no header. The others have one of these names, and mostly a value that it can have. */
export function headersOf(usual: Readonly<Record<string, string>>): fc.Arbitrary<Record<string, string>> {
	const header = fc
		.constantFrom(...Object.entries(usual))
		.chain(([name, valid]) => fc.tuple(fc.constant(name), fc.oneof(fc.constant(valid), text)));
	return fc.oneof(fc.constant([]), fc.array(header, { maxLength: 2 })).map(Object.fromEntries);
}
