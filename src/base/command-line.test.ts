// Suggested commands: quoting, and the address of the node.

import { expect, it } from 'vitest';
import { sentence } from '../status/conditions/condition.ts';
import { shellWord, splitAdvice, withAddr } from './command-line.ts';

it.each([
	['api-1.eu_west', 'api-1.eu_west'],
	['a; reboot', "'a; reboot'"],
	['$(id)', "'$(id)'"],
	["it's", "'it'\\''s'"],
	['', "''"],
])('writes the name %j as one word', (name, word) => {
	expect(shellWord(name)).toBe(word);
});

it('adds the address to a command that queries the node', () => {
	expect(withAddr('longbow-mesh why a', 'http://[::1]:3000/mesh')).toBe(
		"longbow-mesh why a --addr 'http://[::1]:3000/mesh'",
	);
	expect(withAddr('longbow-mesh keys list --all', 'b:3001')).toMatch(/--all --addr b:3001$/);
	expect(withAddr('longbow-mesh doctor --only addr,peers', 'b:3001')).toMatch(/peers --addr b:3001$/);
});

it.each([
	'raise the CPU limit',
	'longbow-mesh members --addr c:3001',
	'longbow-mesh doctor --only clock        on the suspected members',
	'longbow-mesh doctor --only label, here and on c',
])('leaves %j unchanged', (advice) => {
	expect(withAddr(advice, 'b:3001')).toBe(advice);
});

it.each([
	['run longbow-mesh doctor on both', '', '', ''],
	['', 'longbow-mesh doctor --only addr,peers', '', ''],
	['', 'longbow-mesh keys list --all', '        ', 'compare the keys'],
	['', 'longbow-mesh doctor --only label', ', ', 'here and on c'],
	['', `longbow-mesh why ${shellWord("it's, a;  b")}`, '', ''],
	['compare with: ', 'kubectl get pods --show-labels', '', ''],
])('separates the prose %j from the command %j', (before, command, gap, after) => {
	expect(splitAdvice(before + command + gap + after)).toEqual({ before, command, after });
});

it.each([
	['dig +search A web', 'Try: dig +search A web'],
	['it does not exist; dig +search A web', 'It does not exist; dig +search A web'],
	['getent ahosts web', 'Try: getent ahosts web'],
	['check the name', 'Check the name.'],
])('changes no command when it makes a sentence of %j', (clause, text) => {
	expect(sentence(clause)).toBe(text);
});
