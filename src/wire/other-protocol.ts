// Recognises a stream of another protocol, such as HTTP or TLS, by its first bytes.

import { MessageType, otherProtocolError } from '../swim/index.ts';
import type { ByteSource, Reading } from './byte-source.ts';
import type { StreamRole } from './stream-options.ts';

const START_BYTES = 3;
/** The types of TLS records: an alert and a handshake. The major version follows. */
const TLS_RECORDS: readonly number[] = [21, 22];
const TLS_MAJOR = 3;

/**
 * Checks the start of a stream, and consumes nothing. With any key and label, a memberlist stream begins with a message
 * type, and none of those is a letter or a type of TLS.
 * @throws {WireError} `unknown-type` for another protocol.
 */
export function* rejectOtherProtocol(source: ByteSource, role: StreamRole): Reading<void> {
	const first = (yield* source.peek(1))[0]!;
	const mayBeHttp2Server = role === 'dialer' && first === MessageType.ping;
	if (!mayBeHttp2Server && !TLS_RECORDS.includes(first) && !/[A-Z]/.test(String.fromCharCode(first))) return;
	const protocol = protocolOf(yield* source.peek(START_BYTES));
	if (protocol !== undefined) throw otherProtocolError(role === 'listener' ? 'client' : 'server', protocol);
}

function protocolOf(start: Uint8Array): string | undefined {
	const text = String.fromCharCode(...start);
	// The preface of a client, or the length of a server's first frame. The type of a ping is 0 too, but a map follows it.
	if (text === 'PRI' || text.startsWith('\0\0')) return 'HTTP/2 or gRPC';
	if (/GET|HEA|POS|PUT|PAT|DEL|OPT|CON|TRA|HTT/.test(text)) return 'HTTP';
	if (/[A-Z]{3}/.test(text)) return 'a text protocol, such as HTTP or SSH';
	return TLS_RECORDS.includes(start[0]!) && start[1] === TLS_MAJOR ? 'TLS' : undefined;
}
