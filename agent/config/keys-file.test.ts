// The formats of the keys file. Errors never quote its content.

import { describe, expect, it } from 'vitest';
import { parseKeysFile } from './keys-file.ts';

const base64 = (fill: number, length = 16): string => Buffer.alloc(length, fill).toString('base64');

describe('parseKeysFile', () => {
	it.each([
		['one key per line', `${base64(1)}\n${base64(2, 32)}\n`],
		['commas', `${base64(1)},${base64(2, 32)}`],
		['comments and blanks', `# the first encrypts\n\n  ${base64(1)} # old\r\n\t${base64(2, 32)},\n`],
		['a commented list', `// ours\n["${base64(1)}", /* old */ "${base64(2, 32)}",]`],
		['quotes', `"${base64(1)}"\n'${base64(2, 32)}'`],
		['a Serf keyring file', JSON.stringify([base64(1), base64(2, 32)], null, 2)],
	])('reads %s', (_, text) => {
		expect(parseKeysFile(text)).toEqual({ keys: [new Uint8Array(16).fill(1), new Uint8Array(32).fill(2)] });
	});

	it.each([
		['', 'contains no key'],
		['# nothing yet\n', 'contains no key'],
		['[]', 'contains no key'],
		[`${base64(1)}\n${base64(2, 15)}`, 'entry 2 is not a base64 key of 16, 24 or 32 bytes'],
		['se cret', 'entry 1 is not a base64 key of 16, 24 or 32 bytes'],
		[`["${base64(1)}"`, 'starts like a JSON list but is not a valid list of strings'],
		['[1]', 'starts like a JSON list but is not a valid list of strings'],
	])('reports the problem in %j', (text, problem) => {
		expect(parseKeysFile(text)).toEqual({ problem });
	});
});
