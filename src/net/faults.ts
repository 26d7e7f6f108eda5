// Counts errors of a transport by reason.

/**
 * Reasons are the codes of the operating system and of Node (`EPERM`, `EMSGSIZE`, `ERR_SOCKET_BAD_PORT` …), or our own
 * (`SEND_QUEUE_FULL`, `ACCEPT_LIMIT` …). Their number does not grow with input from the network.
 */
export type Faults = Record<string, number>;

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
