// Converts errors of actions to error responses of gRPC, and makes the message of every response safe to send.

import { ServerInterceptingCall, type ServerInterceptor, type StatusObject } from '@grpc/grpc-js';
import { label, printable } from '../../src/base/index.ts';
import { STATUS_NAMES, toFlightError } from '../../src/serve/actions/index.ts';

/** The message travels percent-encoded in a header, and many gRPC clients accept only 8 KiB of headers. */
const ENCODED_BYTES_MAX = 7_200;
/** The longest encoding of one UTF-16 code unit, such as `%E2%82%AC`. */
const BYTES_PER_UNIT = 9;

export function toStatus(error: unknown): Partial<StatusObject> {
	const { code, message } = toFlightError(error);
	return { code: STATUS_NAMES.indexOf(code), details: message };
}

/**
 * Sees the status of every call of every service. grpc-js encodes the message in an event handler, where the
 * `URIError` for a lone surrogate would end the process.
 */
export const safeStatus: ServerInterceptor = (_method, call) =>
	new ServerInterceptingCall(call, {
		sendStatus: (status, next) => next({ ...status, details: sendable(status.details) }),
	});

function sendable(details: string): string {
	const text = printable(details);
	return encodeURI(text).length <= ENCODED_BYTES_MAX ? text : label(text, ENCODED_BYTES_MAX / BYTES_PER_UNIT);
}
