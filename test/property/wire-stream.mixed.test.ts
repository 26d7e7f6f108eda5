// Stream decoding gives the same messages or WireError under any chunking, with bounded memory.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sameBytes } from '../../src/base/index.ts';
import { type PushPullNode, WireError } from '../../src/swim/index.ts';
import { Keyring } from '../../src/wire/keyring.ts';
import { WIRE_LIMITS } from '../../src/wire/limits.ts';
import { compress, decompress } from '../../src/wire/lzw.ts';
import { OWN_USER_MESSAGE } from '../../src/wire/own-messages.ts';
import { LayeredDecoder } from '../../src/wire/stream-decoder.ts';
import type { StreamOptions } from '../../src/wire/stream-options.ts';
import { streamAck, streamError, streamPing, streamPushPull, streamUser } from '../../src/wire/stream-writer.ts';
import { decodeTags, encodeTags } from '../../src/wire/tags.ts';
import { RecordedStream, type StreamMessage } from '../support/recorded-stream.ts';
import { runsOfSuite } from '../support/slow.ts';

const keyring = new Keyring([new Uint8Array(32).fill(9)]);
const anyBytes = (maxLength: number): fc.Arbitrary<Uint8Array> =>
	fc.uint8Array({ maxLength }).map((bytes) => new Uint8Array(bytes));
const uint32 = fc.nat({ max: 0xffff_ffff });

const options: fc.Arbitrary<StreamOptions> = fc.record({
	label: fc.constantFrom(undefined, 'blue'),
	keyring: fc.constantFrom(undefined, keyring),
	verifyIncoming: fc.constant(true),
	verifyOutgoing: fc.constant(true),
	compress: fc.boolean(),
	limits: fc.constant(WIRE_LIMITS),
});

const node: fc.Arbitrary<PushPullNode> = fc.record({
	name: anyBytes(40),
	addr: anyBytes(16),
	port: fc.nat({ max: 0xffff }),
	meta: anyBytes(300),
	vsn: anyBytes(6),
	incarnation: uint32,
	state: fc.nat({ max: 3 }),
});

/** A body that starts with the reserved byte is one of our own messages. */
const userBody = anyBytes(2_000).filter((body) => body.length > 0 && body[0] !== OWN_USER_MESSAGE);

const message: fc.Arbitrary<StreamMessage> = fc.oneof(
	fc.record({ type: fc.constant('ping' as const), seqNo: uint32, node: anyBytes(60) }),
	fc.record({ type: fc.constant('ack' as const), seqNo: uint32 }),
	fc.record({
		type: fc.constant('pushPull' as const),
		join: fc.boolean(),
		nodes: fc.array(node, { maxLength: 20 }),
		userState: anyBytes(400),
	}),
	fc.record({ type: fc.constant('user' as const), body: userBody }),
	fc.record({ type: fc.constant('error' as const), text: fc.string() }),
);

function write(options: StreamOptions, message: StreamMessage): Uint8Array {
	switch (message.type) {
		case 'ping':
			return streamPing(options, 'dialer', message.seqNo, message.node);
		case 'ack':
			return streamAck(options, 'dialer', message.seqNo);
		case 'pushPull':
			return streamPushPull(options, 'dialer', message);
		case 'user':
			return streamUser(options, 'dialer', message.body);
		case 'error':
			return streamError(options, 'dialer', message.text);
	}
}

/** Decodes the stream in chunks, split at the given offsets, which may repeat. */
function read(options: StreamOptions, stream: Uint8Array, cuts: readonly number[]): StreamMessage[] {
	const recorded = new RecordedStream();
	const decoder = new LayeredDecoder(options, 'listener', recorded);
	const places = [0, ...cuts.map((cut) => cut % (stream.length + 1)).sort((a, b) => a - b), stream.length];
	for (let i = 1; i < places.length; i++) decoder.push(stream.subarray(places[i - 1], places[i]));
	return recorded.messages;
}

function outcome(action: () => unknown): unknown {
	try {
		return action();
	} catch (error) {
		if (error instanceof WireError) return error.code;
		throw error;
	}
}

/** Version 0 or 1 of the envelope: memberlist does not authenticate it, so version 1 may pass for a padded version 0. */
const VERSION_BIT = 5 * 8;

const cuts = fc.array(fc.nat(), { maxLength: 30 });

describe('streams', () => {
	it('give the same messages under any chunking', async () => {
		await fc.assert(
			fc.property(options, message, cuts, (options, message, cuts) => {
				expect(read(options, write(options, message), cuts)).toEqual([message]);
			}),
			runsOfSuite(500),
		);
	});

	it('give messages or a WireError for any bytes, the same under any chunking', async () => {
		const stream = fc.tuple(fc.constantFrom(0, 2, 6, 8, 9, 10, 13, 244), anyBytes(80));
		await fc.assert(
			fc.property(options, stream, cuts, (options, [type, rest], cuts) => {
				const bytes = Uint8Array.of(type, ...rest);
				expect(outcome(() => read(options, bytes, cuts))).toEqual(outcome(() => read(options, bytes, [])));
			}),
			runsOfSuite(3_000),
		);
	});

	it('give messages or a WireError for a mutated message, the same under any chunking', async () => {
		const mutations = fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 4 });
		await fc.assert(
			fc.property(options, message, mutations, cuts, (options, message, mutations, cuts) => {
				const bytes = write(options, message).slice();
				for (const [place, value] of mutations) bytes[place % bytes.length] = value;
				expect(outcome(() => read(options, bytes, cuts))).toEqual(outcome(() => read(options, bytes, [])));
			}),
			runsOfSuite(2_000),
		);
	});

	it('never authenticate a message with one flipped bit', async () => {
		await fc.assert(
			fc.property(message, fc.nat(), (message, place) => {
				const options = { verifyIncoming: true, verifyOutgoing: true, compress: true, keyring, limits: WIRE_LIMITS };
				const bytes = write(options, message).slice();
				const bit = place % (bytes.length * 8);
				fc.pre(bit !== VERSION_BIT);
				bytes[bit >> 3]! ^= 1 << (bit & 7);
				// If the flip increased the frame length, the decoder waits for more data and yields no message.
				const refused = outcome(() => read(options, bytes, []));
				if (Array.isArray(refused)) expect(refused).toEqual([]);
				else expect(refused).toBeOneOf(['cannot-decrypt', 'too-large']);
			}),
			runsOfSuite(2_000),
		);
	});
});

describe('envelopes', () => {
	it('decrypt only with the same additional data', async () => {
		await fc.assert(
			fc.property(anyBytes(500), anyBytes(20), anyBytes(20), (plain, aad, other) => {
				const envelope = keyring.seal(plain, aad);
				expect(keyring.open(envelope, aad)).toEqual(plain);
				if (!sameBytes(aad, other)) expect(outcome(() => keyring.open(envelope, other))).toBe('cannot-decrypt');
			}),
		);
	});

	it('throw only WireError for arbitrary bytes', async () => {
		await fc.assert(fc.property(anyBytes(100), (bytes) => void outcome(() => keyring.open(bytes, bytes))));
	});
});

describe('LZW', () => {
	const symbols = fc.tuple(fc.constantFrom(1, 3, 15, 255), anyBytes(6_000));

	it('round-trips, and enforces the exact output limit', async () => {
		await fc.assert(
			fc.property(symbols, ([mask, bytes]) => {
				const input = bytes.map((byte) => byte & mask);
				const compressed = compress(input);
				expect(sameBytes(decompress(compressed, input.length), input)).toBe(true);
				if (input.length > 0) expect(outcome(() => decompress(compressed, input.length - 1))).toBe('too-large');
			}),
		);
	});

	it('gives bytes within the limit or a WireError for any bytes', async () => {
		await fc.assert(
			fc.property(anyBytes(300), fc.nat({ max: 2_000 }), (bytes, limit) => {
				const result = outcome(() => decompress(bytes, limit));
				if (!(result instanceof Uint8Array)) return;
				expect(result.length).toBeLessThanOrEqual(limit);
				expect(result.buffer.byteLength, 'allocated').toBeLessThanOrEqual(limit);
			}),
			runsOfSuite(3_000),
		);
	});
});

describe('tags', () => {
	it('round-trip, and decode from arbitrary bytes without throwing', async () => {
		await fc.assert(fc.property(anyBytes(512), (meta) => void decodeTags(meta)));
		const tags = fc.dictionary(fc.string({ maxLength: 40 }), fc.string({ maxLength: 40 }), { maxKeys: 4 });
		await fc.assert(
			fc.property(tags, (tags) => {
				expect(Object.entries(decodeTags(encodeTags(tags))).sort()).toEqual(Object.entries(tags).sort());
			}),
		);
	});
});
