// Connections to a name with several addresses, with a stall of this process and with an address that never responds.

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished } from 'vitest';
import { type Addresses, dialing } from './dialing.ts';

/** Linux connects it to loopback, but the library does not take it for a loopback address. */
const OTHER = { address: '0.0.0.0', family: 4 };
const IPV6 = { address: '::1', family: 6 };

/** Listens, and never accepts. Its host ignores further connections once two are waiting. */
const BLOCKED_SERVER = `
const { parentPort, workerData: port } = require('node:worker_threads');
require('node:net').createServer().listen({ host: '127.0.0.1', port, backlog: 1 }, () => {
	parentPort.postMessage('listening');
	Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
});`;

async function listen(host: string): Promise<number> {
	const server = createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, host);
	await once(server, 'listening');
	onTestFinished(() => void server.close());
	return (server.address() as AddressInfo).port;
}

async function open(
	host: string,
	port: number,
	addresses?: Addresses,
	signal = new AbortController().signal,
): Promise<Socket> {
	const socket = connect({ host, port, ...dialing(port, signal, addresses) });
	onTestFinished(() => void socket.destroy());
	await once(socket, 'connect');
	return socket;
}

it.runIf(process.platform === 'linux').each([
	['localhost', undefined],
	['service.test', async () => [OTHER, IPV6]],
])('%s is reached at its first address although the process stalls meanwhile', async (host, addresses) => {
	const port = await listen('127.0.0.1');
	// In an immediate, so that timers run next.
	const opening = new Promise<Socket>((resolve) => {
		setImmediate(() => resolve(open(host, port, addresses)));
		setImmediate(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400));
	});
	expect((await opening).remoteAddress).toBe('127.0.0.1');
});

it.runIf(process.platform === 'linux')('an address that does not respond is skipped', async () => {
	const port = await listen('::1');
	const worker = new Worker(BLOCKED_SERVER, { eval: true, workerData: port });
	onTestFinished(() => void worker.terminate());
	await once(worker, 'message');
	await Promise.all([open('127.0.0.1', port), open('127.0.0.1', port)]);
	expect((await open('service.test', port, async () => [OTHER, IPV6])).remoteAddress).toBe('::1');
});

it.runIf(process.platform === 'linux')('the error has the refusal of each address', async () => {
	const port = await listen('127.0.0.2');
	const refused = { code: 'ECONNREFUSED' };
	await expect(open('service.test', port, async () => [OTHER, IPV6])).rejects.toMatchObject({
		errors: [refused, refused],
	});
});

it('no address is tried after the signal has aborted', async () => {
	const port = await listen('127.0.0.1');
	await expect(open('localhost', port, undefined, AbortSignal.abort())).rejects.toMatchObject({ name: 'AbortError' });
});
