// Shortened text never contains half of a character.

import { expect, it } from 'vitest';
import { excerpt, textEnd, textStart } from './excerpt.ts';

const LENGTHS = [0, 1, 2, 3, 4, 5];

it('omits a character that does not fit into the start of a text', () => {
	expect(LENGTHS.map((length) => textStart('a😀b', length))).toEqual(['', 'a', 'a', 'a😀', 'a😀b', 'a😀b']);
});

it('omits a character that does not fit into the end of a text', () => {
	expect(LENGTHS.map((length) => textEnd('a😀b', length))).toEqual(['', 'b', 'b', '😀b', 'a😀b', 'a😀b']);
});

it('ends an excerpt with a whole character', () => {
	expect(excerpt(`${'x'.repeat(255)}😀`)).toBe(`${'x'.repeat(255)}… (257 characters)`);
});
