// Which token files cause a warning.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readTokenFile } from './token.ts';

const directory = mkdtempSync(join(tmpdir(), 'longbow-token-'));
afterAll(() => rmSync(directory, { recursive: true }));

const base64 = (bytes: number) => Buffer.alloc(bytes, 'token').toString('base64');
const hex = (bytes: number) => Buffer.alloc(bytes, 'token').toString('hex');

function read(text: string | Buffer) {
	const path = join(directory, 'token');
	writeFileSync(path, text);
	return readTokenFile('FILE', path);
}

it.each([
	['one line', ['any text!']],
	['the output of openssl', [base64(48), base64(16)]],
	['the output of openssl with a full last line', [base64(48), base64(48)]],
	['the output of base64', [base64(57), base64(57), base64(14)]],
	['the output of xxd', [hex(30), hex(2)]],
])('reads %s without a warning', async (_, lines) => {
	const texts = [lines.join('\n'), `\uFEFF\r\n${lines.join(' \r\n  ')}\r\n\r\n`, `"${lines.join('\n')}"\n`];
	for (const text of texts) expect(await read(text)).toEqual({ token: lines.join(''), warning: undefined });
});

it.each([
	['a comment and a token', ['# admin', hex(32)]],
	['a token and a comment', [base64(48), '#admin']],
	['two words', ['old', 'new']],
	['two tokens in hex', [hex(32), hex(32)]],
	['two padded tokens', [base64(47), base64(47)]],
	['a token and a longer one', [base64(48), base64(60)]],
	['two tokens around an empty line', [base64(48), '', base64(48)]],
])('joins %s, and warns', async (_, lines) => {
	const { token, warning } = await read(`${lines.join('\n')}\n`);
	expect(token).toBe(lines.join(''));
	expect(warning).toContain(`has ${lines.length} lines, which are joined into one token`);
});

it.each([
	['an invalid byte', Buffer.from('caf\u00E9\n', 'latin1'), 'line 1 is not UTF-8'],
	['a code fence', `\`\`\`\n${hex(32)}\n\`\`\`\n`, 'code fence'],
])('rejects %s, which would change the token', async (_, content, why) => {
	await expect(read(content)).rejects.toMatchObject({ exitCode: 2, why: expect.stringContaining(why) });
});
