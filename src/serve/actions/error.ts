// Errors of Flight actions, on the server and the client.

import { printable } from '../../base/index.ts';

/** gRPC status codes by number. A copy, so that clients need not load the gRPC library. */
export const STATUS_NAMES = [
	'OK',
	'CANCELLED',
	'UNKNOWN',
	'INVALID_ARGUMENT',
	'DEADLINE_EXCEEDED',
	'NOT_FOUND',
	'ALREADY_EXISTS',
	'PERMISSION_DENIED',
	'RESOURCE_EXHAUSTED',
	'FAILED_PRECONDITION',
	'ABORTED',
	'OUT_OF_RANGE',
	'UNIMPLEMENTED',
	'INTERNAL',
	'UNAVAILABLE',
	'DATA_LOSS',
	'UNAUTHENTICATED',
] as const;

/** The names of the codes, without OK. Check these, not the messages. */
export type FlightErrorCode = Exclude<(typeof STATUS_NAMES)[number], 'OK'>;

/** Why the TLS settings of client and server do not fit together, as sentences without capital letter and full stop. */
export const TLS_TROUBLES = {
	'server-uses-tls': 'the server uses TLS, but this client does not',
	'server-has-no-tls': 'this client uses TLS, but the server does not',
	'server-expired': 'the certificate of the server has expired, or the clock of this host is wrong',
	'server-not-yet-valid': 'the certificate of the server is not valid yet, or the clock of this host is wrong',
	'server-untrusted': 'the certificate of the server is not signed by a CA that this client trusts',
	'server-name': 'the certificate of the server is for another name',
	'client-certificate-missing': 'the server requires a client certificate',
	'client-certificate-expired': 'the server refused the client certificate, which has expired',
	'client-certificate-refused': 'the server refused the client certificate, which is not signed by a CA that it trusts',
} as const;
/** One of {@link TLS_TROUBLES}. */
export type TlsTrouble = keyof typeof TLS_TROUBLES;

/**
 * A failed action. Codes on the client: `UNAVAILABLE` no agent answers at the address · `DEADLINE_EXCEEDED` no answer in
 * time · `INVALID_ARGUMENT` unknown action or bad body · `NOT_FOUND` unknown member · `OUT_OF_RANGE` nothing is recorded for that time · `PERMISSION_DENIED` the caller may not read, or not make changes ·
 * `FAILED_PRECONDITION` not possible in the current state, for example after leaving. The message is one sentence.
 */
export class FlightError extends Error {
	readonly code: FlightErrorCode;
	/** With `UNAVAILABLE`: why the TLS settings of client and server do not fit together, if that is the cause. */
	readonly tls: TlsTrouble | undefined;
	constructor(code: FlightErrorCode, message: string, options: ErrorOptions & { readonly tls?: TlsTrouble } = {}) {
		super(printable(message), options);
		this.name = 'FlightError';
		this.code = code;
		this.tls = options.tls;
	}
}

/** The error for a request with an invalid argument. */
export function invalid(message: string, cause?: unknown): FlightError {
	return new FlightError('INVALID_ARGUMENT', message, cause === undefined ? undefined : { cause });
}

/** Mesh errors that are caused by the request, not by the state of the mesh. */
const FAULTS_OF_THE_CALLER: Readonly<Record<string, FlightErrorCode>> = {
	MESH_TAGS_TOO_LARGE: 'INVALID_ARGUMENT',
	MESH_NO_MEMBER: 'NOT_FOUND',
};

/** The error for the caller, from any error of an action. */
export function toFlightError(error: unknown): FlightError {
	if (error instanceof FlightError) return error;
	const message = error instanceof Error ? error.message : String(error);
	const failed = (code: FlightErrorCode, text: string): FlightError => new FlightError(code, text, { cause: error });
	if (error instanceof TypeError || error instanceof RangeError) return failed('INVALID_ARGUMENT', message);
	const code = error instanceof Error && 'code' in error ? error.code : undefined;
	if (typeof code !== 'string' || !code.startsWith('MESH_')) return failed('INTERNAL', `the agent failed: ${message}`);
	const fault = FAULTS_OF_THE_CALLER[code];
	if (fault !== undefined) return failed(fault, message);
	return failed('FAILED_PRECONDITION', message.startsWith(code) ? message : `${code}: ${message}`);
}
