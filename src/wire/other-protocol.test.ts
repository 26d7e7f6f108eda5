// Streams of other protocols are recognised with any key and label, and streams of memberlist never are.

import { describe, expect, it } from 'vitest';
import { RecordedStream } from '../../test/support/recorded-stream.ts';
import { utf8 } from '../base/index.ts';
import { MessageType, rejectReason, WireError } from '../swim/index.ts';
import { Keyring } from './keyring.ts';
import { WIRE_LIMITS } from './limits.ts';
import { LayeredDecoder } from './stream-decoder.ts';
import type { StreamOptions, StreamRole } from './stream-options.ts';
import { streamPing } from './stream-writer.ts';

const plain: StreamOptions = { verifyIncoming: true, verifyOutgoing: true, compress: false, limits: WIRE_LIMITS };
const keyring = new Keyring([new Uint8Array(16).fill(5)]);
const SETTINGS: Readonly<Record<string, StreamOptions>> = {
	'no key or label': plain,
	'a key': { ...plain, keyring },
	'a label': { ...plain, label: 'GET' },
	'a key and a label': { ...plain, keyring, label: 'GET' },
};

/** The reason and the text of the rejection, if the bytes arrive one by one. */
function rejectionOf(options: StreamOptions, role: StreamRole, bytes: Uint8Array): [string, string] | undefined {
	const decoder = new LayeredDecoder(options, role, new RecordedStream());
	try {
		for (const byte of bytes) decoder.push(Uint8Array.of(byte));
	} catch (error) {
		if (!(error instanceof WireError)) throw error;
		return [rejectReason({ code: error.code, detail: error.message }), error.message];
	}
	return undefined;
}

describe.each(Object.entries(SETTINGS))('a node with %s', (_, options) => {
	it.each([
		...['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'CONNECT', 'TRACE'].map((method) => [
			`${method} / HTTP/1.1\r\n`,
			'HTTP',
		]),
		['PRI * HTTP/2.0\r\n', 'HTTP/2 or gRPC'],
		['\x16\x03\x01\x02\x00', 'TLS'],
		['PROPFIND / HTTP/1.1\r\n', 'a text protocol, such as HTTP or SSH'],
	])('names a client that sends %j', (text, protocol) => {
		const rejection = rejectionOf(options, 'listener', utf8(text));
		expect(rejection).toEqual(['other-client', `a client that speaks ${protocol}`]);
	});

	it.each([
		['HTTP/1.1 400 Bad Request\r\n', 'HTTP'],
		['\0\0\0\x04\0\0\0\0\0', 'HTTP/2 or gRPC'],
		['\x15\x03\x03\0\x02\x02\x46', 'TLS'],
		['SSH-2.0-OpenSSH\r\n', 'a text protocol, such as HTTP or SSH'],
	])('names a server that responds with %j', (text, protocol) => {
		const rejection = rejectionOf(options, 'dialer', utf8(text));
		expect(rejection).toEqual(['other-server', `a server that speaks ${protocol}`]);
	});

	it.each(['listener', 'dialer'] as const)('as a %s takes no message type for another protocol', (role) => {
		for (const type of Object.values(MessageType)) {
			for (const rest of ['\x03\x01', 'GET', '\x81\0', '\xde\0']) {
				const [reason = ''] = rejectionOf(options, role, Buffer.from([type, ...Buffer.from(rest, 'latin1')])) ?? [];
				expect(reason, `type ${type}`).not.toMatch(/^other-/);
			}
		}
	});

	it('accepts only the peer with its settings, and rejects the others for their label or key', () => {
		for (const peer of Object.values(SETTINGS)) {
			const [reason] = rejectionOf(options, 'listener', streamPing(peer, 'dialer', 1, utf8('GET'))) ?? [];
			const mismatch = peer.label === options.label ? 'cannot-decrypt' : 'bad-label';
			expect(reason).toBe(peer === options ? undefined : mismatch);
		}
	});
});
