// The responses to a stream with the right label and the wrong key, and how a dialer reads them.

import { expect, it } from 'vitest';
import { RecordedStream } from '../../test/support/recorded-stream.ts';
import { utf8Text } from '../base/index.ts';
import { type CodecOptions, createCodec } from './codec.ts';
import { FRAME_HEADER_BYTES, openFrame } from './frame.ts';
import { Keyring } from './keyring.ts';

const keyringOf = (byte: number): Keyring => new Keyring([new Uint8Array(16).fill(byte)]);
const codecOf = (options: Partial<CodecOptions>) => createCodec({ packetBytes: 1_400, label: 'shop', ...options });

function readByteByByte(options: Partial<CodecOptions>, bytes: Uint8Array): void {
	const decoder = codecOf(options).streamDecoder('dialer', new RecordedStream());
	for (const byte of bytes) decoder.push(Uint8Array.of(byte));
}

it.each([
	['the peer has another key', { keyring: keyringOf(1) }, { keyring: keyringOf(2) }],
	['this node has no key', { keyring: keyringOf(1) }, {}],
	['this node sends clear text', { keyring: keyringOf(1) }, { keyring: keyringOf(1), verifyOutgoing: false }],
	['the peer has no key', {}, { keyring: keyringOf(2) }],
])('a dialer learns that the label is the same, but %s', (problem, listener, dialer) => {
	const response = codecOf(listener).streamKeyRejection();
	expect(() => readByteByByte(dialer, response)).toThrow(`same label, but ${problem}`);
});

it('an encrypted error is no key rejection, because it can be about the label', () => {
	const response = codecOf({ keyring: keyringOf(1) }).streamError('listener', 'the label is missing');
	expect(() => readByteByByte({ keyring: keyringOf(2) }, response)).toThrow(/^No installed keys/);
});

it('the response is the same for each key and label', () => {
	const response = codecOf({ keyring: keyringOf(1) }).streamKeyRejection();
	expect(utf8Text(response)).toBe('\n\0\0\0\x30\x01this member has the same label, and another key');
	expect(codecOf({ keyring: keyringOf(2), label: 'blog' }).streamKeyRejection()).toEqual(response);
});

it('a dialer that does not know the response takes it for a complete frame with another key', () => {
	const response = codecOf({ keyring: keyringOf(1) }).streamKeyRejection();
	expect(response[FRAME_HEADER_BYTES - 1]).toBe(response.length - FRAME_HEADER_BYTES);
	expect(() => openFrame(response, keyringOf(2), new Uint8Array())).toThrow('No installed keys could decrypt');
});
