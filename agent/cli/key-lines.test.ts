// A list of keys gives the same keys however it was saved, or is rejected.

import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { keyLines } from './key-lines.ts';

const KEYS = ['user:1', '', 'müller', 'last'];
const TEXT = `${KEYS.join('\r\n')}\r\n`;

async function read(bytes: Buffer, chunkBytes = bytes.length): Promise<string[]> {
	const chunks: Buffer[] = [];
	for (let at = 0; at < bytes.length; at += chunkBytes) chunks.push(bytes.subarray(at, at + chunkBytes));
	return (await Readable.from(keyLines(Readable.from(chunks))).toArray()).flat();
}

it.each([
	['UTF-8 without a final line end', Buffer.from(KEYS.join('\n'))],
	['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${TEXT}`)],
	['concatenated files', Buffer.from(KEYS.map((key) => `\uFEFF${key}\n`).join(''))],
	['lines that end with a carriage return', Buffer.from(TEXT.replaceAll('\n', ''))],
	['UTF-16LE', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
	['UTF-16BE', Buffer.from(`\uFEFF${TEXT}`, 'utf16le').swap16()],
])('reads %s in chunks of any size', async (_, bytes) => {
	for (const size of [1, 3, bytes.length]) expect(await read(bytes, size)).toEqual(KEYS);
});

it('reads a list of one byte, and an empty one', async () => {
	expect(await read(Buffer.from('a'))).toEqual(['a']);
	expect(await read(Buffer.alloc(0))).toEqual([]);
});

it.each([
	['Windows-1252', Buffer.from(TEXT, 'latin1')],
	['UTF-8 that ends inside a character', Buffer.from('user:1\nmü').subarray(0, -1)],
	['UTF-16 that ends inside a character', Buffer.from('\uFEFFuser:1\nlast', 'utf16le').subarray(0, -1)],
	['a single byte that begins a longer character', Buffer.from('ü').subarray(0, 1)],
	['UTF-16 without a byte-order mark', Buffer.from(TEXT, 'utf16le')],
	['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0])],
])('rejects %s', async (_, bytes) => {
	await expect(read(bytes)).rejects.toMatchObject({
		exitCode: 2,
		message: expect.stringContaining('save it as UTF-8'),
	});
});
