// The client of the status API, used by the CLI and by agents.

import { FlightError } from '../actions/index.ts';
import type { ClientTls } from './client-tls.ts';
import { type GrpcCallOptions, GrpcConnection } from './grpc-call.ts';
import { decodeResult, encodeAction } from './messages.ts';

/** `token` is the admin token, for actions that make changes on another host. An aborted call fails, but a stream ends. */
type CallActionOptions = Pick<GrpcCallOptions, 'timeoutMs' | 'token' | 'signal'>;

/** Options for a call with its own connection. */
interface Secured {
	/** Absent = no TLS. */
	readonly tls?: ClientTls | undefined;
}

const DO_ACTION = '/arrow.flight.protocol.FlightService/DoAction';

/** Calls one agent over one connection. An idle connection does not keep the process alive. */
export class FlightClient {
	readonly #connection: GrpcConnection;

	/** `address`: `host:port`. Without `tls`, the connection is not encrypted. */
	constructor(address: string, tls?: ClientTls) {
		this.#connection = new GrpcConnection(address, tls);
	}

	/**
	 * Runs one action and returns its parsed answer.
	 * @throws {FlightError} see there for the codes.
	 */
	async call(type: string, body: object | undefined, options: CallActionOptions): Promise<unknown> {
		const answers: unknown[] = [];
		for await (const answer of this.#answers(type, body, options)) answers.push(answer);
		if (answers.length === 1) return answers[0];
		throw badAnswer(`${type}: expected one result, got ${answers.length}`);
	}

	/**
	 * The answers of a streaming action, until it ends, `signal` aborts or the reader stops. An agent that stops responding
	 * is detected within ten seconds.
	 * @throws {FlightError} as `call`; `timeoutMs` is for the first answer.
	 */
	follow(type: string, body: object | undefined, options: CallActionOptions): AsyncGenerator<unknown, void, undefined> {
		return this.#answers(type, body, { ...options, streaming: true });
	}

	close(): void {
		this.#connection.close();
	}

	async *#answers(
		type: string,
		body: object | undefined,
		options: GrpcCallOptions,
	): AsyncGenerator<unknown, void, undefined> {
		const action = encodeAction(type, body ? JSON.stringify(body) : '');
		for await (const message of this.#connection.call(DO_ACTION, action, options)) yield parsed(type, message);
	}
}

/**
 * Runs one action on the agent at `address` (`host:port`) and returns its parsed answer.
 * @throws {FlightError} see there for the codes.
 */
export async function callAction(
	address: string,
	type: string,
	body: object | undefined,
	options: CallActionOptions & Secured,
): Promise<unknown> {
	const client = new FlightClient(address, options.tls);
	try {
		return await client.call(type, body, options);
	} finally {
		client.close();
	}
}

function parsed(type: string, message: Buffer): unknown {
	try {
		return JSON.parse(new TextDecoder().decode(decodeResult(message)));
	} catch (cause) {
		throw badAnswer(`${type}: the answer is not JSON; check that this is the address of an agent`, cause);
	}
}

function badAnswer(message: string, cause?: unknown): FlightError {
	return new FlightError('INTERNAL', message, { cause });
}
