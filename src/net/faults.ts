// Counts errors of a transport by reason.

/**
 * Reasons are the codes of the operating system and of Node (`EPERM`, `EMSGSIZE`, `ENETUNREACH`,
 * `ERR_SOCKET_BAD_PORT` …) and those of {@link FaultReason}. Their number does not grow with input from the network.
 */
export type Faults = Record<string, number>;

/** Reasons for which there is no system error. */
export type FaultReason =
	/** The system granted a smaller receive buffer than requested: bursts of packets may be lost. */
	| 'RECEIVE_BUFFER'
	/** A packet was dropped because too many are waiting to be sent. */
	| 'SEND_QUEUE_FULL'
	/** A packet was dropped because too many are waiting to be received. */
	| 'RECEIVE_QUEUE_FULL'
	/** The host of an address is not an IP literal. */
	| 'NO_IP_LITERAL'
	/** An incoming stream was rejected because too many are open. */
	| 'ACCEPT_LIMIT'
	/** A stream was opened with a number that is in use. */
	| 'STREAM_IN_USE';

export function countFault(faults: Faults, reason: string): void {
	faults[reason] = (faults[reason] ?? 0) + 1;
}

export function countError(faults: Faults, error: unknown): void {
	countFault(faults, errorCode(error));
}

/** The code of an error; `UNKNOWN` when it has none. */
export function errorCode(error: unknown): string {
	return (error as NodeJS.ErrnoException).code ?? 'UNKNOWN';
}

/** An error with a code, like those of Node. */
export function codedError(code: string): NodeJS.ErrnoException {
	return Object.assign(new Error(code), { code });
}
