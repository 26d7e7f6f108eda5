// Which keys are in force after the configuration has changed.

import { expect, it } from 'vitest';
import { digestOf, reconfigured, restoredState } from './key-state.ts';

/** Each letter is a key. */
const keysOf = (letters: string): Uint8Array[] => [...letters].map((letter) => Buffer.alloc(16, letter));
const idsOf = (letters: string): string[] => keysOf(letters).map((key) => digestOf(key));
const lettersOf = (keys: readonly Uint8Array[]): string => String.fromCharCode(...keys.map((key) => key[0]!));

it.each([
	// in force, removed, old configuration, new configuration, result
	['the file alone decides without commands', 'ab', '', 'ab', 'bc', 'bc'],
	['a removed key stays removed', 'b', 'a', 'a', 'ab', 'b'],
	['an appended key does not encrypt', 'b', 'a', 'a', 'ac', 'bc'],
	['the primary key of a command stays', 'ba', '', 'a', 'ac', 'bac'],
	['a new first key encrypts', 'bac', '', 'ac', 'ca', 'cab'],
	['a late update does not undo the next rotation', 'c', 'ab', 'a', 'b', 'c'],
	['the last key stays', 'b', 'a', 'ab', 'a', 'b'],
	['unknown keys replace all', 'ba', '', 'a', 'c', 'c'],
	['a full keyring keeps the key that encrypted', 'za', '', 'a', 'bacdefghijklmnop', 'bacdefghijklmnoz'],
])('%s', (_, inForce, removed, before, after, result) => {
	const state = { keys: keysOf(inForce), listed: idsOf(before), removed: idsOf(removed) };
	expect(lettersOf(reconfigured(state, keysOf(after)).keys)).toBe(result);
});

it.each([
	['a', 'b'],
	['ab', 'b'],
	['ba', 'b'],
	['c', 'c'],
])('a rotation from a to b that an earlier version stored, configured as %s, gives %s', (configured, result) => {
	const stored = { configured: digestOf(...keysOf('a')), installed: [Buffer.alloc(16, 'b').toString('base64')] };
	expect(lettersOf(restoredState(stored, keysOf(configured)).keys)).toBe(result);
});
