// Decoding of text files: encodings, line endings and binary content.

import { describe, expect, it } from 'vitest';
import { decodeText } from './text-file.ts';

const TEXT = 'zone: Zürich\nrole: db\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

describe('decodeText', () => {
	it.each([
		['UTF-8', Buffer.from(TEXT)],
		['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${TEXT}`)],
		['Windows line ends', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
		['old Macintosh line ends', Buffer.from(TEXT.replaceAll('\n', '\r'))],
		['UTF-16 of PowerShell and Notepad', utf16(`\uFEFF${TEXT.replaceAll('\n', '\r\n')}`)],
		['UTF-16, big end first', utf16(`\uFEFF${TEXT}`).swap16()],
		['UTF-16 without a mark', utf16(TEXT)],
		['the same, big end first', utf16(TEXT).swap16()],
	])('reads %s', (_, bytes) => {
		expect(decodeText(bytes)).toBe(TEXT);
	});

	it('strips a Markdown code fence and preserves line numbers', () => {
		expect(decodeText(Buffer.from(`\`\`\`yaml\n${TEXT}\`\`\`\n`))).toBe(`\n${TEXT}\n`);
	});

	it('reports the line with invalid UTF-8 and suggests a fix', () => {
		expect(() => decodeText(Buffer.from('role: db\r\nzone: Zürich\r\n', 'latin1'))).toThrow(
			'line 2 is not UTF-8, perhaps Windows-1252; save the file as UTF-8',
		);
	});

	it('rejects a binary file', () => {
		expect(() => decodeText(Uint8Array.of(0x30, 0x0a, 0x00, 0x41, 0x42))).toThrow('line 2 contains a zero byte');
	});
});
