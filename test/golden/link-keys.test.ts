// Link keys: vectors against WebCrypto and the specification, and what a link accepts while keys change.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Keyring, LINK_HEADROOM_BYTES, LinkCodec, type LinkSecurity } from '../../src/wire/index.ts';
import { LinkKeys } from '../../src/wire/link-keys.ts';
import vectors from './vectors/channels.json' with { type: 'json' };

const bytes = (text: string) => new Uint8Array(Buffer.from(text, 'hex'));
const hex = (data: Uint8Array | ArrayBuffer): string => Buffer.from(new Uint8Array(data)).toString('hex');
const uint = (value: number, length: number): string => value.toString(16).padStart(2 * length, '0');

const [DIALER, LISTENER] = [bytes(vectors.dialerNonce), bytes(vectors.listenerNonce)];
const [FIRST = '', SECOND = '', THIRD = ''] = vectors.linkKeyFrames.map((frame) => frame.hex);
const [KEY, NEXT_KEY] = [bytes(vectors.key), bytes(vectors.linkKeyFrames[2]!.clusterKey)];
const BATCH = { ...vectors.header, data: bytes(vectors.records.oneWay) };
const UNREADABLE = expect.objectContaining({ name: 'WireError', code: 'cannot-decrypt' });

const withKeys = (...keys: Uint8Array[]) => ({ keyring: new Keyring(keys, { now: () => 42 }) });
const dialerOf = (security: LinkSecurity, hasLinkKeys = () => true) =>
	new LinkCodec(security, hasLinkKeys, DIALER, LISTENER);
/** It has no record of the dialer, which matters only for sending. */
const listenerOf = (security: LinkSecurity) => new LinkCodec(security, () => false, LISTENER, DIALER);
const frameOf = (codec: LinkCodec, batch = vectors.batch) =>
	codec.encode(bytes('00'.repeat(LINK_HEADROOM_BYTES) + batch));

describe.each(vectors.linkKeyFrames)('frame $number of the $sender', ({ clusterKey, sender, number, ...expected }) => {
	const [from, to] = sender === 'dialer' ? [DIALER, LISTENER] : [LISTENER, DIALER];

	it('follows from the specification, computed with WebCrypto', async () => {
		const { subtle } = crypto;
		const salt = bytes(hex(from) + hex(to));
		const info = bytes(hex(Buffer.from('longbow-mesh link key')) + uint(Math.floor(number / 1_048_576), 8));
		const material = await subtle.importKey('raw', bytes(clusterKey), 'HKDF', false, ['deriveBits']);
		const linkKey = await subtle.deriveBits(
			{ name: 'HKDF', hash: 'SHA-256', salt, info },
			material,
			4 * clusterKey.length,
		);
		const key = await subtle.importKey('raw', linkKey, 'AES-GCM', false, ['encrypt']);
		const sealed = await subtle.encrypt({ name: 'AES-GCM', iv: bytes(uint(number, 12)) }, key, bytes(vectors.batch));
		expect({ linkKey: hex(linkKey), hex: `${uint(5 + sealed.byteLength, 4)}02${hex(sealed)}` }).toEqual(expected);
	});

	it('is sealed and opened after a frame of the first epoch', () => {
		const keys = new LinkKeys(new Keyring([bytes(clusterKey)]), from, to);
		const sealed = new Uint8Array(expected.hex.length / 2 - 5);
		for (const each of [0, number]) keys.seal(sealed, bytes(vectors.batch), each);
		expect(hex(sealed)).toBe(expected.hex.slice(10));
		expect(hex(keys.open(sealed, number))).toBe(vectors.batch);
	});
});

it('the example in the specification is the first vector', () => {
	const page = readFileSync(new URL('../../docs/protocol.md', import.meta.url), 'utf8');
	const { clusterKey, linkKey } = vectors.linkKeyFrames[0]!;
	for (const value of [clusterKey, linkKey]) expect(page).toContain(value);
});

describe('a link', () => {
	it('derives a new key when the primary key changes, and the receiver records which keys are in use', () => {
		const [sending, receiving] = [withKeys(KEY, NEXT_KEY), withKeys(KEY, NEXT_KEY)];
		const [dialer, listener] = [dialerOf(sending), listenerOf(receiving)];
		const decode = (frames: string) => [...bytes(frames)].flatMap((byte) => listener.decode(Uint8Array.of(byte)));
		expect([frameOf(dialer), frameOf(dialer)].map(hex)).toEqual([FIRST, SECOND]);
		expect(decode(FIRST + SECOND)).toEqual([BATCH, BATCH]);
		expect(receiving.keyring.infos.map(({ openedAt }) => openedAt)).toEqual([42, undefined]);
		sending.keyring.use(NEXT_KEY);
		expect(hex(frameOf(dialer))).toBe(THIRD);
		expect(decode(THIRD)).toEqual([BATCH]);
		expect(receiving.keyring.infos.map(({ openedAt }) => openedAt)).toEqual([42, 42]);
	});

	it('repeats no nonce when an earlier key becomes primary again', () => {
		const security = withKeys(KEY, NEXT_KEY);
		const [dialer, listener] = [dialerOf(security), listenerOf(withKeys(KEY, NEXT_KEY))];
		const frames = [KEY, NEXT_KEY, KEY, NEXT_KEY].map((key) => {
			security.keyring.use(key);
			return frameOf(dialer);
		});
		expect(new Set(frames.map(hex)).size).toBe(4);
		expect(frames.flatMap((frame) => listener.decode(frame))).toHaveLength(4);
	});

	it.each<[string, (keyring: Keyring) => void]>([
		['removed', (keyring) => keyring.remove(KEY)],
		['replaced', (keyring) => keyring.replace([NEXT_KEY])],
	])('opens no frame with a key that was %s after it had opened one', (_, change) => {
		const security = withKeys(NEXT_KEY, KEY);
		const listener = listenerOf(security);
		expect(listener.decode(bytes(FIRST + SECOND.slice(0, -2)))).toEqual([BATCH]);
		change(security.keyring);
		expect(() => listener.decode(bytes(SECOND.slice(-2)))).toThrow(UNREADABLE);
	});

	it('changes to link keys within 256 frames after the record of the peer has arrived, and never back', () => {
		let hasLinkKeys = false;
		const [dialer, listener] = [dialerOf(withKeys(KEY), () => hasLinkKeys), listenerOf(withKeys(KEY))];
		const frames = Array.from({ length: 600 }, (_, number) => {
			hasLinkKeys = number >= 10 && number < 300;
			return frameOf(dialer);
		});
		expect(frames.map((frame) => frame[4]).join('')).toBe('1'.repeat(256) + '2'.repeat(344));
		expect(frames.flatMap((frame) => listener.decode(frame))).toHaveLength(600);
	});

	it.each([true, false])('fills a frame to exactly 64 KiB (link keys: %s)', (hasLinkKeys) => {
		const dialer = dialerOf(withKeys(KEY), () => hasLinkKeys);
		frameOf(dialer);
		expect(frameOf(dialer, vectors.batch.slice(0, 2 * 41) + '00'.repeat(dialer.dataRoom))).toHaveLength(65_536);
	});

	it.each([{}, { ...withKeys(KEY), verifyOutgoing: false }])('sends clear text unless it must encrypt', (security) => {
		expect(hex(frameOf(dialerOf(security)))).toBe(vectors.plainFrame.hex);
	});

	it.each([
		['a repeated frame', FIRST + FIRST, listenerOf(withKeys(KEY))],
		['a skipped frame', SECOND, listenerOf(withKeys(KEY))],
		['its own frame', FIRST, dialerOf(withKeys(KEY))],
		['a frame of another link', FIRST, new LinkCodec(withKeys(KEY), () => true, new Uint8Array(12), DIALER)],
		['a frame that is shorter than a tag', '000000060200', listenerOf(withKeys(KEY))],
		['link keys if it has no keys', FIRST, listenerOf({})],
	])('rejects %s', (_, frames, codec) => {
		expect(() => codec.decode(bytes(frames))).toThrow(UNREADABLE);
	});

	it.each([0, 1, 3])('rejects a frame whose protection was changed to %i', (protection) => {
		expect(() => listenerOf(withKeys(KEY)).decode(bytes(FIRST).with(4, protection))).toThrow(UNREADABLE);
	});
});
