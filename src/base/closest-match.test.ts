// Tests the closest-word search for typo suggestions.

import { describe, expect, it } from 'vitest';
import { closestMatch, editDistance } from './closest-match.ts';

describe('editDistance', () => {
	it.each([
		['member', 'members', 1],
		['memebrs', 'members', 1],
		['', 'abc', 3],
		['ab', 'ba', 1],
		['JOIN', 'join', 0],
		['kitten', 'sitting', 3],
	])('%s → %s', (a, b, distance) => {
		expect(editDistance(a, b)).toBe(distance);
		expect(editDistance(b, a)).toBe(distance);
	});
});

describe('closestMatch', () => {
	it('finds a word within two edits and no farther', () => {
		const commands = ['members', 'info', 'ring', 'join', 'leave'];
		expect(closestMatch('member', commands)).toBe('members');
		expect(closestMatch('leav', commands)).toBe('leave');
		expect(closestMatch('rnig', commands)).toBe('ring');
		expect(closestMatch('helicopter', commands)).toBeUndefined();
	});

	it.each([
		['gossip.prot', 1, 'gossip.port'],
		['gossip.rpot', 1, undefined],
		['gossip.rpot', 2, 'gossip.port'],
		['xxssip.port', 2, 'gossip.port'],
		['xxxsip.port', 2, undefined],
	])('matches %s within %i edits to %s', (word, limit, match) => {
		expect(closestMatch(word, ['gossip.label', 'gossip.port'], limit)).toBe(match);
	});
});
