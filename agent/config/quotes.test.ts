// Which quotes are a part of a value.

import { describe, expect, it } from 'vitest';
import { unquoted } from './quotes.ts';

describe('unquoted', () => {
	it.each([
		['"prod"', 'prod'],
		["'prod'", 'prod'],
		['“prod”', 'prod'],
		['""prod""', '"prod"'],
		['"a" and "b', '"a" and "b'],
		['"', '"'],
		['""', ''],
	])('reads %s as %s', (text, value) => {
		expect(unquoted(text)).toBe(value);
	});
});
