// Queries an embedded node through the HTTP server of its host service.

import { once } from 'node:events';
import { type ClientRequest, type IncomingMessage, request as overHttp } from 'node:http';
import { request as overHttps } from 'node:https';
import { FlightError, type FlightErrorCode, STATUS_NAMES } from '../../src/serve/actions/index.ts';
import {
	type ClientTls,
	dialing,
	endpointOf,
	type FlightClient,
	portOf,
	tlsOptions,
	withTlsTrouble,
} from '../../src/serve/flight/index.ts';
import type { ServiceUrl } from './service-url.ts';

type CallOptions = Parameters<FlightClient['call']>[2];

/** Streams send a heartbeat every 5 s, so the node is considered down after this much silence. */
const SILENCE_MS = 10_000;

/** Has the methods of `FlightClient` that the commands use, and throws the same errors. */
export class HttpClient implements Pick<FlightClient, 'call' | 'follow'> {
	readonly #base: URL;
	readonly #address: string;
	readonly #tls: ClientTls;

	constructor({ base, address }: ServiceUrl, tls: ClientTls = {}) {
		this.#base = base;
		this.#address = address;
		this.#tls = tls;
	}

	async call(type: string, body: object | undefined, options: CallOptions): Promise<unknown> {
		for await (const answer of this.follow(type, body, options)) return answer;
		throw new FlightError('INTERNAL', `${type}: no answer`);
	}

	async *follow(type: string, body: object | undefined, options: CallOptions): AsyncGenerator<unknown, void> {
		const { timeoutMs, signal } = options;
		const ended = new AbortController();
		const request = this.#request(type, body, options, ended.signal);
		let tooLate: FlightError | undefined;
		const late = (): void => {
			tooLate = new FlightError('DEADLINE_EXCEEDED', `${type}: no answer within ${timeoutMs} ms`);
			request.destroy();
		};
		let timer = setTimeout(late, timeoutMs);
		try {
			const [response] = (await once(request, 'response')) as [IncomingMessage];
			if (response.statusCode !== 200) throw await refusal(response);
			for await (const line of linesOf(response)) {
				clearTimeout(timer);
				yield parsed(line);
				timer = setTimeout(late, SILENCE_MS);
			}
		} catch (error) {
			if (!signal?.aborted) throw tooLate ?? (await this.#explained(error, request));
		} finally {
			clearTimeout(timer);
			request.destroy();
			ended.abort();
		}
	}

	#request(type: string, body: object | undefined, { token, signal }: CallOptions, ended: AbortSignal): ClientRequest {
		const url = new URL(`${this.#base.pathname.replace(/\/*$/, '/')}api/v1/actions/${type}`, this.#base);
		if (body) url.searchParams.set('body', JSON.stringify(body));
		const request = (url.protocol === 'https:' ? overHttps : overHttp)(url, {
			hostname: endpointOf(this.#address).host,
			headers: {
				// Without the zone, which means nothing to another host.
				host: url.host,
				accept: 'application/x-ndjson',
				// The node rejects possible cross-site requests; a web page cannot set this header.
				'sec-fetch-site': 'none',
				...(token !== undefined && { authorization: `Bearer ${token}` }),
			},
			...dialing(portOf(url), ended),
			...(signal && { signal }),
			...tlsOptions(this.#tls),
		});
		// Errors are reported through `once` and the response stream. Later ones can be ignored.
		return request.on('error', () => undefined).end();
	}

	async #explained(cause: unknown, request: ClientRequest): Promise<FlightError> {
		if (cause instanceof FlightError) return cause;
		const { code = '', message } = cause as NodeJS.ErrnoException;
		if (message.includes('wrong version number'))
			return new FlightError('UNAVAILABLE', message, { cause, tls: 'server-has-no-tls' });
		const error = new FlightError('UNAVAILABLE', `${code} ${message}`.trim(), { cause });
		if (this.#base.protocol !== 'https:') return error;
		const connected = request.socket?.connecting === false;
		return withTlsTrouble({ address: this.#address, tls: this.#tls, connected, error });
	}
}

/** The error of the node, or that of another program at the address. */
async function refusal(response: IncomingMessage): Promise<FlightError> {
	const { statusCode, statusMessage = '' } = response;
	const text = (await response.setEncoding('utf8').toArray()).join('');
	try {
		const { code, error } = JSON.parse(text) as { readonly code?: string; readonly error?: string };
		if ((STATUS_NAMES as readonly unknown[]).includes(code) && typeof error === 'string')
			return new FlightError(code as FlightErrorCode, error);
	} catch {
		// Not JSON, so not from a node.
	}
	const wantsLogin = statusCode === 401 || statusCode === 403;
	return new FlightError(wantsLogin ? 'UNAUTHENTICATED' : 'UNIMPLEMENTED', `${statusCode} ${statusMessage}`.trim());
}

async function* linesOf(response: IncomingMessage): AsyncGenerator<string> {
	let rest = '';
	for await (const chunk of response.setEncoding('utf8')) {
		const lines = (rest + chunk).split('\n');
		rest = lines.pop() ?? '';
		yield* lines;
	}
	if (rest !== '') yield rest;
}

function notJson(cause: unknown): FlightError {
	return new FlightError('UNIMPLEMENTED', 'a response that is not JSON', { cause });
}

function parsed(line: string): unknown {
	try {
		return JSON.parse(line);
	} catch (cause) {
		throw notJson(cause);
	}
}
