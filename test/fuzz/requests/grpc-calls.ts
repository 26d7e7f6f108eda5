// Generates calls of every Flight action and every other gRPC method, and checks their answers.

import assert from 'node:assert/strict';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import type { MethodDefinition } from '@grpc/grpc-js';
import * as fc from 'fast-check';
import { FLIGHT, HEALTH, reflectionProtocol } from '../../../agent/flight/protocols.ts';
import { loadProtocol } from '../../../agent/flight/services.ts';
import { ACTIONS, STATUS_NAMES } from '../../../src/serve/actions/index.ts';
import { type Call, checkMessage, type Endpoint } from './call.ts';
import { ADMIN_TOKEN } from './servers.ts';
import { bodyWith, headersOf, nameOf, text } from './values.ts';

type Method = MethodDefinition<object, unknown>;

const METHODS: readonly Method[] = [FLIGHT, HEALTH, reflectionProtocol('v1'), reflectionProtocol('v1alpha')]
	.flatMap((proto) => [...loadProtocol(proto).services.values()])
	.flatMap((service) => Object.values(service));
const DO_ACTION = METHODS.find(({ path }) => path.endsWith('/DoAction'))!;
const TEXT_FIELDS = ['type', 'service', 'host', 'file_by_filename', 'file_containing_symbol', 'list_services'];

const HEADERS = { authorization: 'Bearer wrong', 'grpc-encoding': 'gzip', 'grpc-timeout': '1M', 'trace-bin': 'AA==' };
/** HTTP/2 ends a call with a longer or invalid header before the server sees it. */
const HEADER_BYTES_MAX = 20_000;
const INVALID_IN_HEADER = /[^\t -~\x80-\xff]|^\s+|\s+$/g;
/** grpc-js itself sends this with the code `INTERNAL`, as other implementations of gRPC do. */
const INVALID_TIMEOUT = /^Invalid grpc-timeout value/;

export const GRPC_ENDPOINTS: readonly Endpoint[] = [
	...ACTIONS.map(({ type, keys }) => ({
		name: type,
		calls: callsOf(DO_ACTION, fc.record({ type: fc.constant(type), body: bodyWith(keys) })),
	})),
	...METHODS.map((method) => ({
		name: method.path,
		calls: callsOf(method, fc.dictionary(nameOf(TEXT_FIELDS), text, { maxKeys: 3 })),
	})),
];

function callsOf(method: Method, requests: fc.Arbitrary<Record<string, string>>): fc.Arbitrary<Call> {
	return fc.tuple(requests, headersOf(HEADERS)).map(([request, headers]) => ({
		toString: () => JSON.stringify({ path: method.path, request, headers }),
		async send({ grpc }, signal) {
			const message = method.requestSerialize({ ...request, body: Buffer.from(request.body ?? '') });
			check(await statusOf({ port: grpc, path: method.path, headers, message }, signal));
		},
	}));
}

function check(status: IncomingHttpHeaders | 'streaming'): void {
	if (status === 'streaming' || status['grpc-status'] === '0') return;
	const code = STATUS_NAMES[Number(status['grpc-status'])];
	const message = decodeURIComponent(String(status['grpc-message'] ?? ''));
	if (INVALID_TIMEOUT.test(message)) return;
	assert(code !== 'INTERNAL' && code !== 'UNKNOWN', `${code}: ${message}`);
	checkMessage(message);
}

interface Request {
	readonly port: number;
	readonly path: string;
	readonly headers: Readonly<Record<string, string>>;
	readonly message: Buffer;
}

/** Uses HTTP/2 directly, because a gRPC client rejects most of the generated headers. */
function statusOf(request: Request, signal: AbortSignal): Promise<IncomingHttpHeaders | 'streaming'> {
	const session = connect(`http://127.0.0.1:${request.port}`);
	signal.addEventListener('abort', () => session.destroy());
	const headers = Object.entries(request.headers).map(([name, value]) => [name, headerValue(value)]);
	const stream = session.request({
		':method': 'POST',
		':path': request.path,
		'content-type': 'application/grpc',
		authorization: `Bearer ${ADMIN_TOKEN}`,
		...Object.fromEntries(headers),
	});
	const prefix = Buffer.alloc(5);
	prefix.writeUInt32BE(request.message.length, 1);
	stream.end(Buffer.concat([prefix, request.message])).resume();
	return new Promise((resolve, reject) => {
		session.on('error', reject);
		stream.on('error', reject).on('trailers', resolve);
		stream.on('response', (response) => {
			if ('grpc-status' in response) resolve(response);
			// A streaming action checks its body just after it has sent the headers, so its error precedes the pong.
			else session.ping(() => resolve('streaming'));
		});
	});
}

function headerValue(value: string): string {
	return Buffer.from(value).toString('latin1', 0, HEADER_BYTES_MAX).replace(INVALID_IN_HEADER, '?');
}
