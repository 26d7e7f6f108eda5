// Pluralization of the number of notified members.

import { expect, it } from 'vitest';
import { notifiedText } from './notified.ts';

it.each([
	[0, 0, 'no other member to notify'],
	[1, 1, 'notified 1 of 1 member in 4ms'],
	[1, 2, 'notified 1 of 2 members in 4ms'],
])('formats %d of %d notified members', (told, of, text) => {
	expect(notifiedText({ told, of, tookMs: 4 })).toBe(text);
});
