// The bytes of a request for the uptime, and of its ack, as docs/protocol.md describes them.

import { expect, it } from 'vitest';
import { utf8 } from '../../src/base/index.ts';
import { createCodec } from '../../src/wire/index.ts';
import { MessageReader } from '../../src/wire/message-reader.ts';
import { hex } from './vectors.ts';

const codec = createCodec({ packetBytes: 1_400 });

it('encodes a ping that asks for the uptime', () => {
	const packet = codec.packet();
	packet.ping(7, utf8('a'), undefined, undefined, true);
	expect(hex(packet.finish({ crc: false }))).toBe('0083a44e6f6465a161a55365714e6f07a27570c3');
});

it.each([
	[1_500, 'cd05dc'],
	[2 ** 33, 'cf0000000200000000'],
])('encodes and decodes an ack with an uptime of %i ms', (uptimeMs, value) => {
	const packet = codec.packet();
	packet.ack(7, undefined, undefined, uptimeMs);
	const bytes = packet.finish({ crc: false });
	expect(hex(bytes)).toBe(`0282a55365714e6f07a27570${value}`);
	const reader = new MessageReader();
	reader.readAck(bytes, 1, bytes.length);
	expect(reader.ack.uptimeMs).toBe(uptimeMs);
});
