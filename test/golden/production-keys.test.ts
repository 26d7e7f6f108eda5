// How the program of docs/deploying.md reads MESH_KEYS. test/netns/deploying.test.ts runs the whole program.

import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { PROGRAM } from '../support/deploying.ts';

const [A, B] = [16, 32].map((bytes) => Buffer.alloc(bytes, 251).toString('base64'));

function keysOf(text: string): string[] {
	const lines = PROGRAM.slice(PROGRAM.indexOf('const keys'), PROGRAM.indexOf('const mesh'));
	return [...runInNewContext(`${lines}; keys`, { MESH_KEYS: text })];
}

it.each([`${A}\r\n${B}\n`, `${A}${B}`, `"${A},${B}"`, `'${A}'; '${B}'`, `,${A},${B},`, `["${A}", "${B}"]`])(
	'%j has two keys',
	(text) => {
		expect(keysOf(text)).toEqual([A, B]);
	},
);

it.each(['""', ' ', ',', `${A},***`, `${A},=`, `${A},$NEW_KEY`])('%j is an error', (text) => {
	expect(() => keysOf(text)).toThrow('MESH_KEYS is not a list of base64 keys');
});
