// Pings, silent clients and the limit of connections of the status API, on real sockets with fake timers.

import { once } from 'node:events';
import http2, { type IncomingHttpHeaders } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { Duplex, PassThrough } from 'node:stream';
import { status } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { COMMANDS, closeAll, opens, serveFlight } from '../../test/support/flight-server.ts';
import { MAX_CONNECTIONS } from './connections.ts';
import { MAX_VIEWERS } from './flight-service.ts';

const field = (tag: number, text: string): Buffer => Buffer.from([tag, text.length, ...Buffer.from(text)]);
const DO_ACTION = '/arrow.flight.protocol.FlightService/DoAction';
const HEAR = Buffer.concat([field(10, 'MeshHear'), field(18, '{"topic":"quiet"}')]);

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] }));
afterEach(() => {
	vi.useRealTimers();
	return closeAll();
});

async function serve() {
	const subscribers = new Set<(message: never) => void>();
	const subscribe = (_topic: string, subscriber: (message: never) => void) => {
		subscribers.add(subscriber);
		return () => void subscribers.delete(subscriber);
	};
	const open = (localAddress = '127.0.0.1'): Socket => {
		const socket = connect({ host: '127.0.0.1', port: Number(server.address.split(':')[1]), localAddress });
		opens(() => void socket.destroy());
		return socket.on('error', () => undefined);
	};
	const server = await serveFlight({ commands: { ...COMMANDS, messages: { ...COMMANDS.messages, subscribe } } });
	return {
		open,
		listen: () => clientOn(open()).call(DO_ACTION, HEAR),
		publish(): void {
			const message = { topic: 'quiet', bytes: Buffer.from('news'), text: () => 'news' };
			for (const subscriber of subscribers) subscriber(message as never);
		},
		/** Opens connections that send nothing, and waits until the server has accepted each. */
		async leak(count: number): Promise<Socket[]> {
			const sockets: Socket[] = [];
			while (sockets.length < count) {
				sockets.push(open());
				await once(sockets.at(-1)!, 'data');
			}
			return sockets;
		},
	};
}

/** A client that sends no pings of its own. While it is suspended, it reads nothing. */
function clientOn(socket: Socket) {
	const input = socket.pipe(new PassThrough());
	const createConnection = (): Duplex => Duplex.from({ readable: input, writable: socket } as never);
	const session = http2.connect('http://127.0.0.1', { createConnection }).on('error', () => undefined);
	return {
		async call(path: string, message: Buffer) {
			const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
			stream.on('error', () => undefined).end(Buffer.from([0, 0, 0, 0, message.length, ...message]));
			const outcome = new Promise<string | number>((resolve) => {
				stream.on('data', (data) => resolve(data.includes('news') ? 'event' : 'answer'));
				stream.on('trailers', (trailers) => resolve(Number(trailers['grpc-status'])));
				stream.on('close', () => resolve('closed'));
			});
			const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders];
			const rejection = headers['grpc-status'] && Number(headers['grpc-status']);
			return { socket, session, stream, outcome, rejection, suspend: () => input.cork(), resume: () => input.uncork() };
		},
	};
}

const times = <T>(count: number, make: () => Promise<T>): Promise<T[]> =>
	Promise.all(Array.from({ length: count }, make));

describe('a listener of a quiet topic', () => {
	it('is pinged every 30 s, and keeps its place at the limit as long as it answers', async () => {
		const { listen, publish } = await serve();
		const listeners = await times(MAX_VIEWERS, listen);
		for (let round = 0; round < 4; round++) {
			vi.advanceTimersByTime(30_000);
			await Promise.all(listeners.map(({ session }) => once(session, 'ping')));
			expect((await listen()).rejection).toBe(status.RESOURCE_EXHAUSTED);
		}
		publish();
		for (const { outcome } of listeners) expect(await outcome).toBe('event');
	});

	it('keeps its stream and its place after it has closed its channel', async () => {
		const { listen, publish } = await serve();
		const listeners = await times(MAX_VIEWERS, listen);
		for (const { session } of listeners) session.close();
		await Promise.all(listeners.map(({ session }) => once(session, 'goaway')));
		for (let round = 0; round < 4; round++) {
			vi.advanceTimersByTime(30_000);
			await Promise.all(
				listeners.map(({ session, outcome }) => Promise.race([once(session, 'remoteSettings'), outcome])),
			);
			expect((await listen()).rejection).toBe(status.RESOURCE_EXHAUSTED);
		}
		publish();
		for (const { outcome } of listeners) expect(await outcome).toBe('event');
	});

	it('gets the next event after it was suspended for an hour, if nobody needed its place', async () => {
		const { listen, publish } = await serve();
		const listener = await listen();
		listener.suspend();
		vi.advanceTimersByTime(3_600_000);
		await times(MAX_VIEWERS - 1, listen);
		publish();
		listener.resume();
		expect(await listener.outcome).toBe('event');
	});

	it('loses its place to a new one after 40 s of silence, the longest silent first, and learns of it', async () => {
		const { listen, publish } = await serve();
		const [longest, ...others] = (await times(MAX_VIEWERS, listen)).reverse();
		vi.advanceTimersByTime(5_000);
		await Promise.all(others.map(({ session }) => new Promise((resolve) => session.ping(resolve))));
		for (const { suspend } of [longest!, ...others]) suspend();
		vi.advanceTimersByTime(34_000);
		expect((await listen()).rejection).toBe(status.RESOURCE_EXHAUSTED);
		vi.advanceTimersByTime(20_000);
		const newcomer = await listen();
		publish();
		for (const { resume } of [longest!, ...others]) resume();
		expect(await longest!.outcome).toBe(status.UNAVAILABLE);
		for (const { outcome } of [newcomer, ...others]) expect(await outcome).toBe('event');
	});
});

describe('at the limit of connections', () => {
	it('a leaking host loses its oldest ones, but no listener and no watch of the health', async () => {
		const { open, listen, leak, publish } = await serve();
		const listener = await listen();
		const watch = await clientOn(open()).call('/grpc.health.v1.Health/Watch', Buffer.alloc(0));
		const leaked = await leak(MAX_CONNECTIONS);
		const newcomer = await listen();
		publish();
		expect([await listener.outcome, await newcomer.outcome, watch.socket.closed]).toEqual(['event', 'event', false]);
		expect(leaked.flatMap(({ readableEnded }, index) => (readableEnded ? [index] : []))).toEqual([0, 1, 2]);
	});

	it('a connection that is in use outlasts newer ones, but not the end of its listener', async () => {
		const { open, listen, leak } = await serve();
		const client = clientOn(open());
		const former = await listen();
		await once(former.stream.resume().destroy(), 'close');
		await new Promise((resolve) => former.session.ping(resolve));
		vi.advanceTimersByTime(5_000);
		const leaked = await leak(MAX_CONNECTIONS - 2);
		vi.advanceTimersByTime(5_000);
		const { socket } = await client.call(DO_ACTION, field(10, 'MeshStatus'));
		vi.advanceTimersByTime(1_000);
		await leak(3);
		expect([socket, former.socket, leaked[0]!].map(({ readable }) => readable)).toEqual([true, false, false]);
	});

	// Only Linux has the second loopback address by default.
	it.runIf(process.platform === 'linux')('another host keeps its idle connection', async () => {
		const { open, leak } = await serve();
		const other = open('127.0.0.2');
		await once(other, 'data');
		const leaked = await leak(MAX_CONNECTIONS + 1);
		expect([other.readableEnded, leaked[0]!.readableEnded]).toEqual([false, true]);
	});
});
