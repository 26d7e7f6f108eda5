// What the generated calls of gRPC and HTTP have in common.

import assert from 'node:assert/strict';
import type * as fc from 'fast-check';
import type { Servers } from './servers.ts';

export interface Call {
	/** Rejects unless the server answers with a result or a clear error. */
	send(ports: Servers['ports'], signal: AbortSignal): Promise<void>;
}

/** An action, a method or a route. */
export interface Endpoint {
	readonly name: string;
	readonly calls: fc.Arbitrary<Call>;
}

/** The status API reports a `TypeError` or `RangeError` as an invalid argument, also if it comes from a bug. */
const ERRORS_OF_THE_ENGINE =
	/Maximum call stack|Cannot (read|convert|destructure)|is not (a function|iterable)|URI malformed|Invalid (time value|\w+ length|URL)/;

export function checkMessage(message: unknown): void {
	assert(typeof message === 'string' && message !== '', 'the error has no message');
	assert.doesNotMatch(message, ERRORS_OF_THE_ENGINE);
}
