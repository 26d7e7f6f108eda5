// Keyring requests to an agent. Responses and errors never contain a key.

import { describe, expect, it } from 'vitest';
import type { KeysRequest, KeysResult } from '../../src/serve/actions/index.ts';
import { Keyring, keyId } from '../../src/wire/index.ts';
import { testMember, testSource } from '../../test/support/status-source.ts';
import { answerKeys } from './key-requests.ts';

const key = (fill: number, length = 32): Uint8Array => new Uint8Array(length).fill(fill);
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
const [OLD, NEW, OTHER] = [key(1), key(2, 16), key(3)];

const status = testSource([testMember('a')]);
const ask = (keyring: Keyring | undefined, request: KeysRequest): KeysResult =>
	answerKeys({ keyring, name: 'a', status }, request);

/** Returns the code and message of the error, which must not contain a key. */
function rejection(keyring: Keyring | undefined, request: KeysRequest): string {
	try {
		ask(keyring, request);
	} catch (error) {
		const { code, message } = error as Error & { code: string };
		for (const secret of [OLD, NEW, OTHER]) expect(message).not.toContain(base64(secret));
		return `${code} ${message}`;
	}
	return 'done';
}

describe('key rotation', () => {
	it('installs a key, makes it primary and removes the old one', () => {
		const ring = new Keyring([OLD]);
		const installed = ask(ring, { op: 'install', key: base64(NEW) });
		expect(installed).toMatchObject({
			member: 'a',
			key: keyId(NEW),
			keys: [
				{ key: keyId(OLD), bits: 256, primary: true, heardMsAgo: null },
				{ key: keyId(NEW), bits: 128, primary: false, heardMsAgo: null },
			],
		});
		expect(ask(ring, { op: 'use', key: keyId(NEW).toUpperCase() }).keys[0]).toMatchObject({ key: keyId(NEW) });
		expect(ask(ring, { op: 'remove', key: base64(OLD) }).keys).toHaveLength(1);
		expect(ask(ring, { op: 'list' })).not.toHaveProperty('key');
		expect(ask(ring, { op: 'list', key: base64(OTHER) }).key).toBe(keyId(OTHER));
		expect(ring.keys).toEqual([NEW]);
	});

	it('reports when each key last decrypted a packet', () => {
		const now = status.now();
		const ring = new Keyring([OLD], { now: () => now - 40 });
		const none = new Uint8Array(0);
		ring.open(ring.seal(Uint8Array.of(1), none), none);
		expect(ask(ring, { op: 'list' }).keys).toEqual([{ key: keyId(OLD), bits: 256, primary: true, heardMsAgo: 40 }]);
	});
});

describe('a sealed key', () => {
	it('can be decrypted only with the same keyring', () => {
		const { sealed = '' } = ask(new Keyring([OLD]), { op: 'install', key: base64(NEW) });
		expect(Buffer.from(sealed, 'base64').includes(Buffer.from(NEW))).toBe(false);
		const other = new Keyring([OTHER, OLD]);
		expect(ask(other, { op: 'install', sealed }).key).toBe(keyId(NEW));
		expect(other.keys).toEqual([OTHER, OLD, NEW]);
		const otherKeyring = new Keyring([OTHER]);
		expect(rejection(otherKeyring, { op: 'install', sealed })).toBe(
			'FAILED_PRECONDITION MESH_CANNOT_OPEN: the new key was encrypted with a key that this node does not have',
		);
		expect(otherKeyring.keys).toEqual([OTHER]);
	});

	it('is not interchangeable with a gossip packet', () => {
		const ring = new Keyring([OLD]);
		const packet = base64(ring.seal(NEW, new Uint8Array(0)));
		expect(rejection(ring, { op: 'install', sealed: packet })).toContain('MESH_CANNOT_OPEN');
	});
});

describe('invalid key requests', () => {
	it.each<[KeysRequest, string]>([
		[{ op: 'use', key: base64(NEW) }, `MESH_NO_SUCH_KEY: key ${keyId(NEW)}… is not installed on this node`],
		[{ op: 'use', key: keyId(NEW) }, `MESH_NO_SUCH_KEY: key ${keyId(NEW)}… is not installed on this node`],
		[{ op: 'remove', key: keyId(OLD) }, `MESH_KEY_IN_USE: this node encrypts with key ${keyId(OLD)}…`],
		[{ op: 'remove', key: base64(OLD) }, `MESH_KEY_IN_USE: this node encrypts with key ${keyId(OLD)}…`],
	])('rejects %j', (request, message) => {
		const ring = new Keyring([OLD]);
		expect(rejection(ring, request)).toContain(`FAILED_PRECONDITION ${message}`);
		expect(ring.keys).toEqual([OLD]);
	});

	it('rejects an invalid key without quoting it', () => {
		for (const text of ['c2VjcmV0', 'not a key', `${base64(OLD)},${base64(NEW)}`, keyId(OLD)]) {
			const error = rejection(new Keyring([OLD]), { op: 'install', key: text });
			expect(error).toBe(
				'INVALID_ARGUMENT body.key: must be one base64 key of 16, 24 or 32 bytes (the value is not shown)',
			);
		}
	});

	it('rejects a 17th key, an ambiguous id, and requests to an unencrypted node', () => {
		const full = new Keyring(Array.from({ length: 16 }, (_, fill) => key(fill + 50)));
		expect(rejection(full, { op: 'install', key: base64(NEW) })).toContain('MESH_TOO_MANY_KEYS: keys: 17; at most 16');
		const ring = new Keyring(collidingKeys());
		expect(rejection(ring, { op: 'use', key: ring.infos[0]!.id })).toContain('2 keys have the id');
		expect(ask(ring, { op: 'use', key: base64(ring.keys[1]!) }).keys).toHaveLength(2);
		expect(rejection(undefined, { op: 'list' })).toContain(
			'FAILED_PRECONDITION MESH_NOT_ENCRYPTED: this node was started without keys',
		);
	});
});

/** Ids have 16 bits, so a collision is found quickly. */
function collidingKeys(): Uint8Array[] {
	const seen = new Map<string, Uint8Array>();
	for (let n = 0; ; n++) {
		const candidate = new Uint8Array(16);
		new DataView(candidate.buffer).setUint32(0, n);
		const twin = seen.get(keyId(candidate));
		if (twin) return [twin, candidate];
		seen.set(keyId(candidate), candidate);
	}
}
