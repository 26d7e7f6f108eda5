// Generates requests for every HTTP route, and checks their answers.

import assert from 'node:assert/strict';
import { connect } from 'node:net';
import * as fc from 'fast-check';
import { ACTIONS } from '../../../src/serve/actions/index.ts';
import { ROUTES } from '../../../src/serve/http/app.ts';
import { PLAYBACK_PATH } from '../../../src/serve/http/playback.ts';
import type { PlaybackCommand } from '../../../src/status/index.ts';
import { type Call, checkMessage, type Endpoint } from './call.ts';
import { bodyWith, headersOf, nameOf, text } from './values.ts';

const HEADERS = {
	Host: 'localhost',
	Accept: 'text/html',
	'Accept-Encoding': 'gzip',
	'Content-Type': 'application/json',
	'If-None-Match': '*',
	'Last-Event-ID': '1',
	'Sec-Fetch-Site': 'cross-site',
	'User-Agent': 'Mozilla/5.0',
};
const COMMAND: readonly (keyof PlaybackCommand)[] = ['play', 'speed', 'seekMs', 'step', 'seenFrom', 'everyone'];
const STREAM_TYPES = /^content-type: (text\/event-stream|application\/x-ndjson)/im;

/** A text in a URL: mostly percent-encoded, and otherwise as it is. */
function inUrl(texts: fc.Arbitrary<string>): fc.Arbitrary<string> {
	const encoded = texts.map((each) => new URLSearchParams({ _: each }).toString().slice('_='.length));
	return fc.oneof({ weight: 9, arbitrary: encoded }, texts);
}

function withQuery(path: string, names: readonly string[], values: fc.Arbitrary<string>): fc.Arbitrary<string> {
	const parameter = fc.tuple(inUrl(nameOf(names)), inUrl(values)).map((pair) => pair.join('='));
	return fc.array(parameter, { maxLength: 3 }).map((all) => `${path}?${all.join('&')}`);
}

/** The description of a route names each parameter, as in `?key=`. */
function parametersIn(description: string): string[] {
	return Array.from(description.matchAll(/\?(\w+)=/g), ([, name]) => name!);
}

export const HTTP_ENDPOINTS: readonly Endpoint[] = [
	...[...ROUTES, { path: '/', description: '' }, { path: PLAYBACK_PATH, description: '' }].map(
		({ path, description }) => endpoint(path, withQuery(path, parametersIn(description), text)),
	),
	...ACTIONS.map(({ type, keys }) => {
		const path = `/api/v1/actions/${type}`;
		return endpoint(path, withQuery(path, ['body'], bodyWith(keys)));
	}),
	...['/', '/api/v1/actions/'].map((path) =>
		endpoint(
			`${path}*`,
			inUrl(text).map((rest) => path + rest),
		),
	),
	{ name: `POST ${PLAYBACK_PATH}`, calls: callsOf(['playback'], ['POST'], fc.constant(PLAYBACK_PATH)) },
];

function endpoint(name: string, targets: fc.Arbitrary<string>): Endpoint {
	const methods = [...Array<string>(8).fill('GET'), 'HEAD', 'POST'];
	return { name: `GET ${name}`, calls: callsOf(['http', 'mounted', 'playback'], methods, targets) };
}

function callsOf(
	servers: readonly ('http' | 'mounted' | 'playback')[],
	methods: readonly string[],
	targets: fc.Arbitrary<string>,
): fc.Arbitrary<Call> {
	const parts = [fc.constantFrom(...methods), targets, headersOf(HEADERS), bodyWith(COMMAND)] as const;
	return fc.tuple(fc.constantFrom(...servers), ...parts).map(([server, method, target, headers, body]) => {
		const request = requestText(`${method} ${target}`, headers, method === 'POST' ? body : '');
		return {
			toString: () => JSON.stringify({ server, request }),
			async send(ports, signal) {
				const response = await exchange(ports[server], request, signal);
				// The server of a service itself rejects what is not HTTP, without a body.
				const isUnparsed = server === 'mounted' && /^.* 4\d\d .*\r\nConnection: close\r\n\r\n$/.test(response);
				if (!isUnparsed) check(response, method);
			},
		};
	});
}

function requestText(start: string, headers: Readonly<Record<string, string>>, body: string): string {
	const usual = { Host: '127.0.0.1', Connection: 'close', 'Content-Type': 'application/json' };
	const all = { ...usual, 'Content-Length': Buffer.byteLength(body), ...headers };
	const lines = [`${start} HTTP/1.1`, ...Object.entries(all).map(([name, value]) => `${name}: ${value}`)];
	// A line feed would start another header or request.
	return [...lines.map((line) => line.replaceAll('\n', '\v')), '', body].join('\r\n');
}

function check(response: string, method: string): void {
	const status = Number(/^HTTP\/1\.1 (\d{3}) /.exec(response)?.[1]);
	assert(status >= 200 && status !== 500, `the response is ${JSON.stringify(response)}`);
	if (status < 400 || method === 'HEAD') return;
	const [json] = /^\{.*\}/ms.exec(response) ?? assert.fail(`the error has no body: ${JSON.stringify(response)}`);
	const { error, reasons } = JSON.parse(json);
	checkMessage(error ?? reasons?.[0]);
}

/** Uses TCP directly, because an HTTP client rejects control characters. Reads only the start of a stream. */
function exchange(port: number, request: string, signal: AbortSignal): Promise<string> {
	const socket = connect({ host: '127.0.0.1', port, signal }).setEncoding('utf8');
	socket.write(request);
	let response = '';
	return new Promise((resolve) => {
		socket.on('data', (chunk: string) => {
			response += chunk;
			if (STREAM_TYPES.test(response)) resolve(response);
		});
		// A server that rejects a request before it has read all of it resets the connection after its response.
		socket.on('error', () => undefined).on('close', () => resolve(response));
	});
}
