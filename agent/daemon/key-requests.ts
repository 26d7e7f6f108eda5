// Handles MeshKeys requests: lists or changes the keyring. Answers contain only the ids of keys.

import { sameBytes, utf8 } from '../../src/base/index.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { FlightError, type KeysRequest, type KeysResult } from '../../src/serve/actions/index.ts';
import { WireError } from '../../src/swim/index.ts';
import { type Keyring, keyId } from '../../src/wire/index.ts';
import { parseKeysFile } from '../config/index.ts';
import { keyringOf } from './keys.ts';

/** Additional authenticated data, so that an encrypted key cannot be replayed as a packet or the reverse. */
const SEALED_FOR = utf8('longbow-mesh MeshKeys install');
const ID = /^[0-9a-f]{4}$/i;

/**
 * @throws {FlightError} `INVALID_ARGUMENT` for an invalid key; `FAILED_PRECONDITION` if the change is not possible, with a message
 * that starts with `MESH_NOT_ENCRYPTED`, `MESH_NO_SUCH_KEY`, `MESH_KEY_IN_USE`, `MESH_TOO_MANY_KEYS` or `MESH_CANNOT_OPEN`.
 */
export function answerKeys(mesh: Pick<Mesh, 'keyring' | 'name' | 'status'>, request: KeysRequest): KeysResult {
	const { keyring, name, status } = mesh;
	if (keyring === undefined) {
		throw cannot(
			'MESH_NOT_ENCRYPTED',
			'this node was started without keys; encryption can only be enabled at the start, with LONGBOW_GOSSIP_KEYS or LONGBOW_GOSSIP_KEYS_FILE',
		);
	}
	const key = requestedKey(keyring, request);
	if (key !== undefined) perform(keyring, request.op, key);
	const now = status.now();
	return {
		member: name,
		...(key !== undefined && { key: keyId(key) }),
		keys: keyring.infos.map(({ id, bits, primary, openedAt }) => ({
			key: id,
			bits,
			primary,
			heardMsAgo: openedAt === undefined ? null : Math.round(now - openedAt),
		})),
		...(key !== undefined &&
			request.op === 'install' && { sealed: Buffer.from(keyring.seal(key, SEALED_FOR)).toString('base64') }),
	};
}

/**
 * Like `answerKeys`, but a change is stored first, because the caller may restart the agent as soon as it has the answer.
 * @throws {FlightError} also with `MESH_STATE_FAILED`; then the keys are unchanged.
 */
export async function commitKeys(mesh: Parameters<typeof answerKeys>[0], request: KeysRequest): Promise<KeysResult> {
	const keyring = keyringOf(mesh);
	if (keyring === undefined || request.op === 'list') return answerKeys(mesh, request);
	const { result, problem } = await keyring.commit(() => answerKeys(mesh, request));
	if (problem === undefined) return result;
	throw cannot('MESH_STATE_FAILED', `the change cannot be stored and was undone (${problem})`);
}

function perform(keyring: Keyring, op: KeysRequest['op'], key: Uint8Array): void {
	const shown = `${keyId(key)}…`;
	switch (op) {
		case 'list':
			return;
		case 'install':
			try {
				keyring.add(key);
			} catch (error) {
				throw cannot('MESH_TOO_MANY_KEYS', (error as RangeError).message, error);
			}
			return;
		case 'use':
			if (!holds(keyring, key)) throw cannot('MESH_NO_SUCH_KEY', `key ${shown} is not installed on this node`);
			keyring.use(key);
			return;
		case 'remove':
			if (keyring.infos[0]?.id === keyId(key) && sameBytes(keyring.keys[0]!, key)) {
				throw cannot('MESH_KEY_IN_USE', `this node encrypts with key ${shown}; switch it to another key first`);
			}
			keyring.remove(key);
			return;
	}
	op satisfies never;
}

function requestedKey(keyring: Keyring, { key, sealed, op }: KeysRequest): Uint8Array | undefined {
	if (sealed !== undefined) return opened(keyring, sealed);
	if (key === undefined) return undefined;
	if (op !== 'install' && ID.test(key)) return keyOfId(keyring, key.toLowerCase());
	const parsed = parseKeysFile(key);
	if ('keys' in parsed && parsed.keys.length === 1) return parsed.keys[0];
	throw new FlightError(
		'INVALID_ARGUMENT',
		'body.key: must be one base64 key of 16, 24 or 32 bytes (the value is not shown)',
	);
}

function keyOfId(keyring: Keyring, id: string): Uint8Array {
	const [key, ...more] = keyring.keys.filter((each) => keyId(each) === id);
	if (key === undefined) throw cannot('MESH_NO_SUCH_KEY', `key ${id}… is not installed on this node`);
	if (more.length > 0)
		throw cannot(
			'MESH_NO_SUCH_KEY',
			`${more.length + 1} keys have the id ${id}; pass the key itself in a file or on stdin`,
		);
	return key;
}

function opened(keyring: Keyring, sealed: string): Uint8Array {
	try {
		const key = keyring.open(new Uint8Array(Buffer.from(sealed, 'base64')), SEALED_FOR);
		if ([16, 24, 32].includes(key.length)) return key;
	} catch (error) {
		if (!(error instanceof WireError)) throw error;
		throw cannot('MESH_CANNOT_OPEN', 'the new key was encrypted with a key that this node does not have', error);
	}
	throw cannot('MESH_CANNOT_OPEN', 'the encrypted value is not a key');
}

function holds(keyring: Keyring, key: Uint8Array): boolean {
	return keyring.keys.some((each) => sameBytes(each, key));
}

function cannot(code: string, message: string, cause?: unknown): FlightError {
	return new FlightError('FAILED_PRECONDITION', `${code}: ${message}`, cause === undefined ? undefined : { cause });
}
