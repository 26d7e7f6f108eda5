// The two fixed responses that tell a dialer that it has the right label, but not the right key (X40: rejected nodes).

import { utf8 } from '../base/index.ts';
import { MessageType, WireError } from '../swim/index.ts';
import type { ByteSource, Reading } from './byte-source.ts';
import { WIRE_LIMITS } from './limits.ts';
import type { StreamOptions } from './stream-options.ts';
import { streamError } from './stream-writer.ts';

const ENVELOPE = utf8('\x01this member has the same label, and another key');
/** It has the form of an encrypted frame, so that a dialer that does not know it still reports another key. */
const OTHER_KEY = Uint8Array.of(MessageType.encrypt, 0, 0, 0, ENVELOPE.length, ...ENVELOPE);

const CLEAR: StreamOptions = { verifyIncoming: false, verifyOutgoing: false, compress: false, limits: WIRE_LIMITS };
const NO_KEY = streamError(CLEAR, 'listener', 'this member has the same label, and no key');

/** The response of a listener that has accepted the label of a stream, and cannot decrypt its message. */
export function keyRejection({ keyring }: StreamOptions): Uint8Array {
	return (keyring === undefined ? NO_KEY : OTHER_KEY).slice();
}

/**
 * Checks the start of a response, and consumes nothing. It only compares bytes, because they are not authenticated.
 * @throws {WireError} `cannot-decrypt` for a key rejection.
 */
export function* checkKeyRejection(source: ByteSource, options: StreamOptions): Reading<void> {
	const reject = (problem: string): WireError => new WireError('cannot-decrypt', `same label, but ${problem}`);
	if (yield* startsWith(source, NO_KEY)) throw reject('the peer has no key');
	if (yield* startsWith(source, OTHER_KEY)) throw reject(mismatchOf(options));
}

/** Why a listener that has a key could not decrypt the message of this dialer. */
function mismatchOf({ keyring, verifyOutgoing }: StreamOptions): string {
	if (keyring === undefined) return 'this node has no key';
	return verifyOutgoing ? 'the peer has another key' : 'this node sends clear text';
}

/** Waits only while the bytes match, because another response can be shorter. */
function* startsWith(source: ByteSource, start: Uint8Array): Reading<boolean> {
	for (const [index, byte] of start.entries()) if ((yield* source.peek(index + 1))[index] !== byte) return false;
	return true;
}
