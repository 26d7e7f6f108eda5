// What the clients of each kind of server see when their connection meets a shutdown.

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import http, { type RequestListener, type ServerResponse } from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import tls from 'node:tls';
import { beforeAll, describe, expect, it } from 'vitest';
import { makeCertificate } from '../../../test/interop/support/kube-certificate.ts';
import { HOUR_MS, keepAliveAgent, serve } from '../../../test/support/served.ts';
import { until } from '../../../test/support/until.ts';

const REQUEST = 'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n';
const host = '127.0.0.1';
let keys: { cert: string; key: Buffer };

beforeAll(() => {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-connections-'));
	keys = { cert: makeCertificate(directory).cert, key: readFileSync(join(directory, 'key.pem')) };
	rmSync(directory, { recursive: true });
});

/** Resolves when the server waits for the first request. */
async function connect(server: net.Server, protocol = 'http/1.1'): Promise<net.Socket> {
	const { port } = server.address() as net.AddressInfo;
	const isTls = server instanceof tls.Server;
	const socket = isTls
		? tls.connect({ port, host, ca: keys.cert, ALPNProtocols: [protocol] })
		: net.connect(port, host);
	await once(server, isTls ? 'secureConnection' : 'connection');
	return socket.on('error', () => undefined);
}

/** Closes the server as `io.close()` and the frameworks do. */
const closeOf = (server: net.Server) => () => new Promise((resolve) => server.close(resolve));

async function warningsAfterHangUp(server: net.Server, request: () => Promise<net.Socket>): Promise<string[]> {
	const { warnings, shutDown } = await serve(server, { closeMs: HOUR_MS });
	const [socket] = await Promise.all([request(), once(server, 'request')]);
	const ended = shutDown();
	await until('the server closes', () => !server.listening);
	socket.destroy();
	await ended;
	return warnings;
}

describe.each<[string, (listener: RequestListener) => net.Server]>([
	['node:http', (listener) => http.createServer({ keepAliveTimeout: HOUR_MS }, listener)],
	['node:https', (listener) => https.createServer({ ...keys, keepAliveTimeout: HOUR_MS }, listener)],
	['node:http2', (listener) => http2.createSecureServer({ ...keys, allowHTTP1: true }, listener as never)],
])('HTTP/1 on a server of %s', (_, create) => {
	it.each([
		['runService', 0],
		['runService', 10],
		['the application', 0],
	])('answers a first request if %s closes the server after %i of its bytes', async (closer, bytes) => {
		const server = create((_, response) => response.end('ok'));
		const close = closer === 'runService' ? () => undefined : closeOf(server);
		const { warnings, shutDown } = await serve(server, { close, closeMs: HOUR_MS });
		// The shutdown ends only if it still closes this idle connection.
		const idle = await connect(server);
		idle.write(REQUEST);
		await once(idle, 'data');
		const socket = await connect(server);
		const response = text(socket);
		socket.write(REQUEST.slice(0, bytes));
		const ended = shutDown();
		await until('the server closes', () => !server.listening);
		socket.write(REQUEST.slice(bytes));
		expect(await response).toMatch(/\r\nConnection: close\r\n.*ok$/s);
		await ended;
		expect(warnings).toEqual([]);
	});

	it('does not warn if the last client gives up its request', async () => {
		const server = create(() => undefined);
		async function request(): Promise<net.Socket> {
			const socket = await connect(server);
			socket.write(REQUEST);
			return socket;
		}
		expect(await warningsAfterHangUp(server, request)).toEqual([]);
	});
});

it.each([
	['http', () => http2.createServer(() => undefined)],
	['https', () => http2.createSecureServer(keys, () => undefined)],
])('does not warn if the last client of HTTP/2 gives up its request (%s)', async (scheme, create) => {
	const server = create();
	async function request(): Promise<net.Socket> {
		const socket = await connect(server, 'h2');
		const session = http2.connect(`${scheme}://${host}`, { createConnection: () => socket });
		for (const emitter of [session, session.request()]) emitter.on('error', () => undefined);
		return socket;
	}
	expect(await warningsAfterHangUp(server, request)).toEqual([]);
});

it('sends the rest of a response if the application closes the server', async () => {
	const body = Buffer.alloc(30_000_000);
	const server = http.createServer({ keepAliveTimeout: HOUR_MS }, (_, response) => response.end(body));
	const { url, shutDown } = await serve(server, { close: closeOf(server), closeMs: HOUR_MS });
	const [response] = await once(http.get(url, { agent: keepAliveAgent() }), 'response');
	const ended = shutDown();
	await until('the server closes', () => !server.listening);
	expect((await buffer(response)).length).toBe(body.length);
	await ended;
});

describe('a response in the drain', () => {
	const HEADERS = Object.freeze({ CONNECTION: 'Keep-Alive', 'set-cookie': ['a=1', 'b=2'] });
	const PAIRS = [
		['set-cookie', 'a=1'],
		['connection', 'keep-alive'],
		['set-cookie', 'b=2'],
	];
	const withCookies = (response: ServerResponse) => response.setHeader('set-cookie', HEADERS['set-cookie']);

	/** The status line and the headers that the client receives. */
	async function headOf(prepare: (response: ServerResponse) => unknown): Promise<string[]> {
		const listener: RequestListener = (_, response) => {
			prepare(response);
			response.end();
		};
		const { mesh, server, shutDown } = await serve(listener, { drainMs: HOUR_MS });
		const ended = shutDown();
		const socket = await connect(server);
		socket.write(REQUEST);
		const [head] = await once(socket, 'data');
		socket.destroy();
		await Promise.all([mesh.leave(), ended]);
		return String(head).match(/^(HTTP|connection|set-cookie).*/gim) ?? [];
	}

	it.each<[string, (response: ServerResponse) => unknown]>([
		['an object', (response) => response.writeHead(200, HEADERS)],
		['an object after an undefined reason', (response) => response.writeHead(200, undefined, HEADERS)],
		['a flat array', (response) => response.writeHead(200, PAIRS.flat())],
		['pairs', (response) => response.writeHead(200, PAIRS)],
		['setHeader', (response) => withCookies(response).setHeader('Connection', ['keep-alive'])],
		['removeHeader', (response) => withCookies(response).removeHeader('Connection')],
	])('has Connection: close and its other headers, if the application uses %s', async (_, prepare) => {
		expect(await headOf(prepare)).toEqual([
			'HTTP/1.1 200 OK',
			'set-cookie: a=1',
			'set-cookie: b=2',
			'Connection: close',
		]);
	});

	it('keeps its reason, and the other options of Connection', async () => {
		const head = await headOf((response) => response.writeHead(200, 'Fine', { connection: 'keep-alive, X-Hop' }));
		expect(head).toEqual(['HTTP/1.1 200 Fine', 'Connection: X-Hop, close']);
	});

	it('is unchanged if it switches protocols', async () => {
		const head = await headOf((response) => response.writeHead(101, { Connection: 'Upgrade', Upgrade: 'test' }));
		expect(head).toEqual(['HTTP/1.1 101 Switching Protocols', 'Connection: Upgrade']);
	});
});
