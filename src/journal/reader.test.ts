// The limits of one line of a journal.

import { expect, it } from 'vitest';
import { readJournal } from './reader.ts';

const HEADER = JSON.stringify({
	journal: 'longbow-mesh',
	format: 3,
	at: 0,
	wallMs: 0,
	config: { name: 'a', protocolPeriodMs: 200, ackTimeoutMs: 100, vsn: [] },
	members: [],
});

const recordsOf = (rest: string): unknown[] => [...readJournal(Buffer.from(`${HEADER}\n${rest}`)).records];
const later = (json: string): string => `{"type":"later","value":${json}}`;
const nested = (depth: number): string => later('['.repeat(depth - 1) + ']'.repeat(depth - 1));

it.each([
	['is longer than the limit of 64 MiB', () => later(`"${'x'.repeat(2 ** 26)}"`)],
	['nested deeper than the limit of 32 levels', () => nested(33)],
	['exceeds the limit of 6000000 values', () => later(`[${'0,'.repeat(6_000_000)}0]`)],
	['exceeds the limit of 1000000 lists and mappings', () => later(`[${'{},'.repeat(1_000_000)}0]`)],
	[
		'exceeds the limit of 500000 different names',
		() => later(`{${Array.from({ length: 500_000 }, (_, i) => `"${i}":0`)}}`),
	],
])('rejects a line with the message "%s"', (problem, lineOf) => {
	const expected = { code: 'DAMAGED', message: expect.stringMatching(`at line 2: .*${problem}$`) };
	expect(() => recordsOf(`${lineOf()}\n`)).toThrow(expect.objectContaining(expected));
});

it('accepts 32 levels, and any number of brackets in a text', () => {
	expect(recordsOf(`${nested(32)}\n${later(JSON.stringify(`"${'['.repeat(99)}`))}\n`)).toEqual([]);
});
