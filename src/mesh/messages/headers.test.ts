// The encoding of headers, their limit, and their place in a record.

import { expect, it } from 'vitest';
import { utf8 } from '../../base/index.ts';
import { decodeMessage, decodeTopic, encodeMessage } from './envelope.ts';
import { decodeHeaders, encodeHeaders } from './headers.ts';

function sent(headers: object): { readonly kept: object; readonly dropped: string[] } {
	const dropped: string[] = [];
	return { kept: decodeHeaders(encodeHeaders(headers, (name) => dropped.push(name))), dropped };
}

it('keeps headers of exactly 512 bytes, and drops one byte more', () => {
	const a = 'é'.repeat(252);
	expect(sent({ a })).toEqual({ kept: { a }, dropped: [] });
	expect(sent({ a: `${a}x` })).toEqual({ kept: {}, dropped: ['a'] });
});

it('drops only the headers that do not fit or are no text', () => {
	expect(sent({ first: '"\n', large: 'x'.repeat(500), number: 1, last: '' })).toEqual({
		kept: { first: '"\n', last: '' },
		dropped: ['large', 'number'],
	});
});

it.each(['', '{"a":', 'null', '"a"', '["a"]', '{"a":"b","c":1}', `{"a":"${'x'.repeat(505)}"}`])(
	'ignores the received headers %.20s',
	(text) => expect(decodeHeaders(utf8(text))).toEqual({}),
);

it('puts headers between the topic and the data', () => {
	const record = encodeMessage('t', utf8('hi'), 9, utf8('{}'));
	expect(Buffer.from(record).toString('hex')).toBe('00000012 01 00000009 ff 0174 00027b7d 6869'.replaceAll(' ', ''));
	expect(decodeMessage('a', record, 9)?.text()).toBe('hi');
	expect(decodeTopic(record.subarray(0, 12), 9)).toBe('t');
	expect(decodeMessage('a', record.subarray(0, 15), 9)).toBeUndefined();
});
