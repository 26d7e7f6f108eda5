// Tests the encoding of tags in Meta and the decoding of other Meta formats.

import { describe, expect, it } from 'vitest';
import { utf8 } from '../base/index.ts';
import { decodeTags, encodeTags } from './tags.ts';

const hex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));

describe('encodeTags', () => {
	it('does not depend on the order in which the tags were set', () => {
		expect(encodeTags({ b: '2', a: '1', B: '3' })).toEqual(encodeTags({ B: '3', a: '1', b: '2' }));
		expect(Buffer.from(encodeTags({ b: '', B: 'x' })).toString('hex')).toBe('ff82a142a178a162a0');
	});

	it('accepts 512 bytes and no more', () => {
		// Overhead: the ff marker, the map header, a one-byte key with its header, and a three-byte value header.
		const room = 512 - 1 - 1 - 2 - 3;
		expect(encodeTags({ k: 'x'.repeat(room) })).toHaveLength(512);
		const tooLong = () => encodeTags({ k: 'x'.repeat(room + 1) });
		expect(tooLong).toThrow(new RangeError('tags: 513 bytes encoded; at most 512 are allowed'));
	});
});

describe('decodeTags', () => {
	it('round-trips tags, including unusual names', () => {
		const many = Object.fromEntries(Array.from({ length: 40 }, (_, i) => [`key${i}`, `${i}`]));
		const odd = Object.fromEntries([['__proto__', 'x'], ['constructor', 'y'], ['', ''], ['ключ', '値']]); // biome-ignore format: pairs
		for (const tags of [{}, { role: 'web' }, many, odd]) {
			expect(Object.entries(decodeTags(encodeTags(tags))).sort()).toEqual(Object.entries(tags).sort());
		}
	});

	it('decodes Meta in an unknown format as the role tag, like Serf', () => {
		expect(decodeTags(utf8('gometa'))).toEqual({ role: 'gometa' });
		expect(decodeTags(new Uint8Array(0))).toEqual({});
	});

	it.each([
		['no map', 'ff'],
		['an array', 'ff90'],
		['a value that ends early', 'ff81a4726f6c65a377'],
		['a number for a value', 'ff81a4726f6c6501'],
		['four billion pairs', 'ffdfffffffffa0a0'],
	])('reads %s as no tags', (_, meta) => {
		expect(decodeTags(hex(meta))).toEqual({});
	});
});
