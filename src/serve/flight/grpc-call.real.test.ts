// The results of gRPC calls to correct, faulty and unresponsive servers.

import { once } from 'node:events';
import { createServer as createHttp1Server } from 'node:http';
import { createServer as createHttp2Server, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, connect, createServer as createTcpServer, type Server } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { freePort } from '../../../test/support/ports.ts';
import { openTunnel } from '../../../test/support/tunnel.ts';
import { until } from '../../../test/support/until.ts';
import { type GrpcCallOptions, GrpcConnection } from './grpc-call.ts';

const closers: (() => void)[] = [];
afterEach(() => {
	for (const close of closers.splice(0)) close();
});

async function listening(server: Server): Promise<string> {
	server.listen(0, '127.0.0.1');
	await once(server, 'listening');
	closers.push(() => server.close());
	return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Starts an HTTP/2 server that passes each stream to `answer`. */
function answering(answer: (stream: ServerHttp2Stream) => void): Promise<string> {
	const server = createHttp2Server();
	server.on('session', (session) => closers.push(() => session.destroy()));
	server.on('stream', (stream: ServerHttp2Stream) => {
		stream.on('error', () => undefined); // the caller may cut it off
		answer(stream);
	});
	return listening(server as unknown as Server);
}

const HEAD = { ':status': 200, 'content-type': 'application/grpc' };

/** Starts a server that responds with these chunks and trailers. */
function sending(bytes: readonly Buffer[], trailers: Record<string, string>): Promise<string> {
	return answering((stream) => {
		stream.respond(HEAD, { waitForTrailers: true });
		stream.on('wantTrailers', () => stream.sendTrailers(trailers));
		for (const part of bytes) stream.write(part);
		stream.end();
	});
}

function grpcCall(
	address: string,
	message: string,
	options: Partial<GrpcCallOptions> = {},
): AsyncGenerator<Buffer, void, undefined> {
	const connection = new GrpcConnection(address);
	closers.push(() => connection.close());
	return connection.call('/a.B/C', Buffer.from(message), { timeoutMs: 10_000, ...options });
}

async function collect(address: string, options: Partial<GrpcCallOptions> = {}): Promise<string[]> {
	const texts: string[] = [];
	for await (const message of grpcCall(address, 'hello', options)) texts.push(String(message));
	return texts;
}

function framed(text: string): Buffer {
	const prefix = Buffer.alloc(5);
	prefix.writeUInt32BE(Buffer.byteLength(text), 1);
	return Buffer.concat([prefix, Buffer.from(text)]);
}

describe('messages', () => {
	it('reassembles messages in order from arbitrary chunks', async () => {
		const texts = ['one', '', 'x'.repeat(300), 'last'];
		const bytes = Buffer.concat(texts.map(framed));
		for (const size of [1, 2, 5, 7, 64, bytes.length]) {
			const parts = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
				bytes.subarray(i * size, (i + 1) * size),
			);
			expect(await collect(await sending(parts, { 'grpc-status': '0' }))).toEqual(texts);
		}
	});

	it('receives a message larger than the flow control window', async () => {
		const text = 'y'.repeat(3_000_000);
		expect((await collect(await sending([framed(text)], { 'grpc-status': '0' })))[0]?.length).toBe(text.length);
	});

	it('sends the path, the deadline and the token as headers', async () => {
		let seen: Record<string, unknown> = {};
		const server = createHttp2Server();
		server.on('session', (session) => closers.push(() => session.destroy()));
		server.on('stream', (stream: ServerHttp2Stream, headers) => {
			seen = headers;
			stream.respond({ ...HEAD, 'grpc-status': '0' }, { endStream: true });
		});
		expect(await collect(await listening(server as unknown as Server), { timeoutMs: 9_000, token: 'secret' })).toEqual(
			[],
		);
		expect(seen).toMatchObject({
			':path': '/a.B/C',
			':method': 'POST',
			te: 'trailers',
			'content-type': 'application/grpc',
			'grpc-timeout': '9000m',
			authorization: 'Bearer secret',
		});
	});
});

describe('the end of a call', () => {
	it.each([
		['a status', { 'grpc-status': '5', 'grpc-message': 'no member %22zo%C3%AB%22' }, 'NOT_FOUND', 'no member "zoë"'],
		['a status without a word', { 'grpc-status': '14' }, 'UNAVAILABLE', 'UNAVAILABLE'],
		['an unknown status', { 'grpc-status': '99', 'grpc-message': '100%' }, 'UNKNOWN', '100%'],
	])('%s', async (_case, trailers, code, message) => {
		await expect(collect(await sending([framed('{}')], trailers))).rejects.toMatchObject({ code, message });
	});

	it.each([
		[404, 'UNIMPLEMENTED'],
		[503, 'UNAVAILABLE'],
		[418, 'UNKNOWN'],
	])('HTTP status %i is %s', async (status, code) => {
		const address = await answering((stream) => stream.respond({ ':status': status }, { endStream: true }));
		await expect(collect(address)).rejects.toMatchObject({ code });
	});

	it('fails with UNIMPLEMENTED for a response that is not gRPC', async () => {
		const address = await answering((stream) => {
			stream.respond({ ':status': 200, 'content-type': 'text/html' });
			stream.end('<html>');
		});
		await expect(collect(address)).rejects.toMatchObject({ code: 'UNIMPLEMENTED' });
	});

	it.each([
		['compressed', Buffer.from([1, 0, 0, 0, 1, 7]), 'INTERNAL'],
		['too large', Buffer.from([0, 0xff, 0, 0, 0, 7]), 'RESOURCE_EXHAUSTED'],
	])('rejects a frame that is %s', async (_case, bytes, code) => {
		await expect(collect(await sending([bytes], { 'grpc-status': '0' }))).rejects.toMatchObject({ code });
	});

	it('fails with UNAVAILABLE for an HTTP/1 server', async () => {
		const address = await listening(createHttp1Server((_, response) => response.end('hello')));
		await expect(collect(address)).rejects.toMatchObject({ name: 'FlightError', code: 'UNAVAILABLE' });
	});

	it.each(['127.0.0.1', 'localhost'])(
		'fails with UNAVAILABLE and the system error for a closed port on %s',
		async (host) => {
			await expect(collect(`${host}:${await freePort()}`)).rejects.toMatchObject({
				code: 'UNAVAILABLE',
				message: expect.stringContaining('ECONNREFUSED'),
			});
			await expect(collect('no-such-host.invalid:1')).rejects.toMatchObject({
				code: 'UNAVAILABLE',
				message: expect.stringMatching(/ENOTFOUND|EAI_AGAIN/),
			});
		},
	);

	it('fails with UNAVAILABLE when the connection closes during the response', async () => {
		const address = await answering((stream) => {
			stream.respond(HEAD);
			stream.write(framed('first'), () => stream.session?.destroy());
		});
		await expect(collect(address)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
	});

	it.each([2, 7, 8, 11])('a stream that is reset with %i before its status is UNAVAILABLE', async (reset) => {
		const address = await answering((stream) => {
			stream.respond(HEAD);
			stream.close(reset);
		});
		await expect(collect(address)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
	});
});

describe('an unresponsive server', () => {
	const silent = (): Promise<string> =>
		listening(createTcpServer((socket) => void socket.on('error', () => undefined).resume()));

	it('causes DEADLINE_EXCEEDED after the timeout', async () => {
		await expect(collect(await silent(), { timeoutMs: 50 })).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
	});

	it('is detected by keepalive pings during a streaming call', async () => {
		const server = await answering((stream) => {
			stream.respond(HEAD);
			stream.write(framed('first'));
		});
		let stopped = false;
		const between = createTcpServer((socket) => {
			const upstream = connect(Number(server.split(':')[1]), '127.0.0.1');
			closers.push(
				() => socket.destroy(),
				() => upstream.destroy(),
			);
			upstream.pipe(socket);
			socket.on('error', () => undefined).on('data', (bytes) => stopped || upstream.write(bytes));
		});
		const texts: string[] = [];
		const read = async (): Promise<void> => {
			const options = { streaming: true, keepAliveMs: 40 };
			for await (const message of grpcCall(await listening(between), '', options)) {
				texts.push(String(message));
				stopped = true;
			}
		};
		await expect(read()).rejects.toMatchObject({
			code: 'UNAVAILABLE',
			message: expect.stringContaining('the server has not responded for'),
		});
		expect(texts).toEqual(['first']);
	});

	it('does not end an idle stream while it still acknowledges pings', async () => {
		let stream: ServerHttp2Stream | undefined;
		let pings = 0;
		const server = createHttp2Server();
		server.on('session', (session) => {
			session.on('ping', () => pings++);
			closers.push(() => session.destroy());
		});
		server.on('stream', (opened: ServerHttp2Stream) => {
			stream = opened;
			opened.respond(HEAD, { waitForTrailers: true });
			opened.on('wantTrailers', () => opened.sendTrailers({ 'grpc-status': '0' }));
			opened.write(framed('first'));
		});
		const options = { streaming: true, timeoutMs: 5_000, keepAliveMs: 200 };
		const answers = collect(await listening(server as unknown as Server), options);
		await until('five pings came', () => pings >= 5);
		stream?.end(framed('late'));
		expect(await answers).toEqual(['first', 'late']);
	});
});

describe('cancellation', () => {
	it('ends a call without an error when its signal aborts', async () => {
		const stop = new AbortController();
		const address = await answering((stream) => {
			stream.respond(HEAD);
			stream.write(framed('first'));
		});
		const texts: string[] = [];
		for await (const message of grpcCall(address, '', { signal: stop.signal })) {
			texts.push(String(message));
			stop.abort();
		}
		expect(texts).toEqual(['first']);
		expect(await collect(address, { signal: stop.signal })).toEqual([]);
	});

	it('cancels the call on the server when the caller stops iterating', async () => {
		let closed = false;
		const address = await answering((stream) => {
			stream.on('close', () => {
				closed = true;
			});
			stream.respond(HEAD);
			stream.write(framed('first'));
		});
		for await (const message of grpcCall(address, '')) {
			expect(String(message)).toBe('first');
			break;
		}
		await until('the server learns of it', () => closed);
	});
});

describe('a connection', () => {
	it('is shared by concurrent calls and reopened after it is lost', async () => {
		const sessions: ServerHttp2Session[] = [];
		const server = createHttp2Server();
		server.on('session', (session) => {
			sessions.push(session);
			closers.push(() => session.destroy());
		});
		server.on('stream', (stream: ServerHttp2Stream) => {
			stream.respond(HEAD, { waitForTrailers: true });
			stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
			stream.end(framed('yes'));
		});
		const connection = new GrpcConnection(await listening(server as unknown as Server));
		closers.push(() => connection.close());
		const ask = async (): Promise<string[]> => {
			const texts: string[] = [];
			for await (const message of connection.call('/a.B/C', Buffer.from(''), { timeoutMs: 10_000 }))
				texts.push(String(message));
			return texts;
		};
		expect(await Promise.all([ask(), ask(), ask()])).toEqual([['yes'], ['yes'], ['yes']]);
		expect(await ask()).toEqual(['yes']);
		expect(sessions).toHaveLength(1);
		sessions[0]?.destroy();
		const again = await ask().catch(ask);
		expect(again).toEqual(['yes']);
		expect(sessions).toHaveLength(2);
	});

	/** A connection through a tunnel, to a server that sends one message on each stream and leaves it open. */
	async function tunnelled() {
		const server = await answering((stream) => {
			stream.respond(HEAD);
			stream.write(framed('first'));
		});
		const tunnel = await openTunnel(server);
		const connection = new GrpcConnection(tunnel.address);
		closers.push(tunnel.close, () => connection.close());
		const call = (options: Partial<GrpcCallOptions>) =>
			connection.call('/a.B/C', Buffer.from(''), { timeoutMs: 10_000, ...options });
		return { tunnel, call };
	}

	it('is replaced after it has missed a ping', async () => {
		const { tunnel, call } = await tunnelled();
		const stream = call({ streaming: true, keepAliveMs: 40 });
		await stream.next();
		tunnel.silence();
		await expect(stream.next()).rejects.toThrow('the server has not responded');
		expect(String((await call({}).next()).value)).toBe('first');
	});

	it('stays open after a missed ping until its other calls have ended', async () => {
		const { tunnel, call } = await tunnelled();
		const [stream, other] = [call({ streaming: true, keepAliveMs: 40 }), call({ timeoutMs: 2_000 })];
		await Promise.all([stream.next(), other.next()]);
		tunnel.silence();
		await expect(stream.next()).rejects.toThrow('the server has not responded');
		await expect(other.next()).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
	});

	it('is kept after a call has timed out', async () => {
		const { tunnel, call } = await tunnelled();
		for await (const _ of call({})) break;
		const late = call({ timeoutMs: 50 });
		await expect(late.next().then(() => late.next())).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
		await call({}).next();
		expect(tunnel.connections()).toBe(1);
	});
});
