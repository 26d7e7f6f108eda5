// A file gives the same values however it was saved, or is rejected with the cause.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, describe, expect, it } from 'vitest';
import { parseKeysFile } from './keys-file.ts';
import { readConfig } from './read.ts';
import { readText } from './text-file.ts';

const TEXT = 'zone: Zürich\nrole: db\n';
const KEY = Buffer.alloc(32, 7);
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');
const read = (bytes: Buffer): Promise<string> => readText(Readable.from([bytes]), 1_048_576);

const directory = mkdtempSync(join(tmpdir(), 'longbow-text-'));
afterAll(() => rmSync(directory, { recursive: true }));

it.each([
	['UTF-8', Buffer.from(TEXT)],
	['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${TEXT}`)],
	['Windows line ends', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
	['old Macintosh line ends', Buffer.from(TEXT.replaceAll('\n', '\r'))],
	['UTF-16 of PowerShell and Notepad', utf16(`\uFEFF${TEXT.replaceAll('\n', '\r\n')}`)],
	['UTF-16, big end first', utf16(`\uFEFF${TEXT}`).swap16()],
])('reads %s', async (_, bytes) => {
	expect(await read(bytes)).toBe(TEXT);
});

it('reads to the end of an input that arrives byte by byte', async () => {
	const parts = Array.from(utf16(`\uFEFF${TEXT}`), (byte) => Buffer.of(byte));
	expect(await readText(Readable.from(parts), 1_024)).toBe(TEXT);
});

it('reads 400,000 lines, and no more', async () => {
	const text = `${'\r\n'.repeat(399_999)}a`;
	expect(await read(Buffer.from(text))).toHaveLength(400_000);
	await expect(read(Buffer.from(`\n${text}`))).rejects.toThrow('limit of 400000 lines');
});

it.each([
	['UTF-16 without a mark', utf16(TEXT), 'save it as UTF-8'],
	['the same, big end first', utf16(TEXT).swap16(), 'save it as UTF-8'],
	['UTF-16 with an appended line of UTF-8', Buffer.concat([utf16('\uFEFF# a'), Buffer.from('b: cd\n')]), 'as UTF-8'],
	['UTF-8 with an appended line of UTF-16', Buffer.concat([Buffer.from('# a'), utf16('b: c\n')]), 'as UTF-8'],
	['a binary file', Buffer.of(0x30, 0x0a, 0x00, 0x41, 0x42), 'save it as UTF-8'],
	['a code fence', Buffer.from(`\`\`\`yaml\n${TEXT}\`\`\`\n`), 'code fence'],
])('rejects %s', async (_, bytes, problem) => {
	await expect(read(bytes)).rejects.toThrow(problem);
});

describe('an accent in Windows-1252', () => {
	async function nodeIdOf(text: string): Promise<string> {
		const path = join(directory, 'config');
		writeFileSync(path, latin1(text));
		return (await readConfig([path], { env: {} })).config.nodeId;
	}

	it.each([
		'# Zürich\r\nnodeId: a\r\n',
		'nodeId: a # café\n',
		'{ /* café */ "nodeId": "a" // café\n}',
		'; café\nLONGBOW_NODE_ID=a # café\nGREETING=Grüße\n',
	])('is harmless in %j', async (text) => {
		expect(await nodeIdOf(text)).toBe('a');
	});

	it.each([
		['log: text\nnodeId: café', 'config:2: nodeId is not UTF-8'],
		['gossip:\n  tags: { café: a }', 'config:2: gossip.tags is not UTF-8'],
		['{ "nodeId": "a # café" }', 'config:1: nodeId is not UTF-8'],
		['gossip:\n\u00A0\u00A0label: a', 'config:2: the entry is not UTF-8'],
		['LONGBOW_NODE_ID=café', 'config:1: nodeId is not UTF-8'],
	])('is rejected in %j', async (text, problem) => {
		await expect(nodeIdOf(text)).rejects.toThrow(problem);
	});

	it('is harmless in a comment of a keys file, and rejected beside a key', async () => {
		const keysOf = async (end: string) => parseKeysFile(await read(latin1(KEY.toString('base64') + end)));
		expect(await keysOf(' # Schlüssel')).toEqual({ keys: [new Uint8Array(KEY)] });
		expect(await keysOf('\u00A0')).toEqual({ problem: expect.stringContaining('entry 1 is not UTF-8') });
	});
});
