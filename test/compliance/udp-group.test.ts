// The group of UDP sockets on a node's port. Where there are no groups, the same must hold for one socket.

import { createSocket, Socket } from 'node:dgram';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createServer, Server } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMesh, oneSocketReasonOf } from '../../src/mesh/index.ts';
import {
	createNodeTransport,
	type NodeTransportOptions,
	socketControlOf,
	type Transport,
} from '../../src/net/index.ts';
import { Doctor } from '../../src/serve/doctor/doctor.ts';
import { asOption } from '../../src/status/index.ts';
import type { NetworkInput } from '../../src/swim/index.ts';
import { blockTurn } from '../support/long-turns.ts';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';

const HOST = '127.0.0.1';
const HAS_GROUPS = process.platform === 'linux';
const GROUP = HAS_GROUPS ? 16 : 1;
const created: Socket[] = [];
const collect = (message: unknown) => created.push((message as { socket: Socket }).socket);

beforeEach(() => subscribe('udp.socket', collect));
afterEach(() => {
	unsubscribe('udp.socket', collect);
	created.length = 0;
	vi.restoreAllMocks();
});

/** The number of sockets that this test has created, and that are still bound. */
function boundSockets(): number {
	return created.filter((socket) => {
		try {
			return socket.address().port > 0;
		} catch {
			return false;
		}
	}).length;
}

function transportOf(options: Partial<NodeTransportOptions> = {}): Transport {
	const transport = createNodeTransport({ host: HOST, port: 0, streams: false, ...options });
	onTestFinished(() => transport.close());
	return transport;
}

async function open(options: Partial<NodeTransportOptions> = {}, deliver = (_: NetworkInput): unknown => undefined) {
	const transport = transportOf(options);
	return { transport, port: (await transport.open(deliver)).port };
}

/** `bound`, or the code of the system's error. */
function tryTransport(options: Partial<NodeTransportOptions>): Promise<string> {
	const transport = transportOf(options);
	return transport
		.open(() => undefined)
		.then(
			() => transport.close().then(() => 'bound'),
			(error) => error.cause.code,
		);
}

/** Binds as earlier releases and Serf do. */
async function tryPlainSocket(host: string, port: number, reuseAddr = false): Promise<string> {
	const socket = createSocket({ type: host.includes(':') ? 'udp6' : 'udp4', reuseAddr });
	const result = await once(socket.bind(port, host), 'listening').then(
		() => 'bound',
		(error) => error.code,
	);
	await once(socket.close(), 'close');
	return result;
}

async function sender(host: string, port: number): Promise<Socket> {
	const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
	onTestFinished(() => void socket.close());
	socket.connect(port, host);
	await once(socket, 'connect');
	return socket;
}

describe('the number of sockets', () => {
	it.each([
		[undefined, GROUP],
		[4, Math.min(4, GROUP)],
		[1, 1],
	])('of a node with udpSockets: %s is %i', async (udpSockets, sockets) => {
		const mesh = await createMesh({ bindHost: HOST, port: 0, udpSockets });
		onTestFinished(() => mesh.close());
		expect(boundSockets()).toBe(sockets);
	});

	it('stays 1 without a lock or a second bind if udpSockets is 1', async () => {
		const listen = vi.spyOn(Server.prototype, 'listen');
		const { transport } = await open({ udpSockets: 1 });
		expect([created.length, listen.mock.calls.length, socketControlOf(transport).takeBacklog?.()]).toEqual([
			1,
			0,
			undefined,
		]);
	});

	it.each([0, 17, 1.5])('cannot be %d', async (udpSockets) => {
		expect(() => transportOf({ udpSockets })).toThrow(`udpSockets must be an integer from 1 to 16, got ${udpSockets}`);
		await expect(createMesh({ bindHost: HOST, port: 0, udpSockets })).rejects.toThrow(
			new RangeError(`udpSockets: ${udpSockets} is not a whole number from 1 to 16`),
		);
	});

	it('is 1 from the fifth node of a process on, and a small receive buffer counts once for each node', async () => {
		vi.spyOn(Socket.prototype, 'getRecvBufferSize').mockReturnValue(212_992);
		const opened = await Promise.all(Array.from({ length: 100 }, () => open()));
		expect(boundSockets()).toBe(4 * GROUP + 96);
		expect(new Set(opened.map(({ transport }) => transport.faults.RECEIVE_BUFFER))).toEqual(new Set([1]));
	});

	it('is 0 after a close or a start that fails on TCP, and the next start gets a group again', async () => {
		const [port, taken] = [await freePort(), await freePort()];
		const server = createServer().listen(taken, HOST);
		onTestFinished(() => void server.close());
		await once(server, 'listening');
		for (let round = 0; round < 10; round++) {
			const { transport } = await open({ port, streams: true });
			expect(boundSockets()).toBe(GROUP);
			await transport.close();
			expect(await tryTransport({ port: taken, streams: true })).toBe('EADDRINUSE');
			expect(boundSockets()).toBe(0);
		}
	});

	it.runIf(HAS_GROUPS)('is 1 if the file descriptors run out while the group is bound', async () => {
		const { bind } = Socket.prototype;
		vi.spyOn(Socket.prototype, 'bind').mockImplementation(function (this: Socket, ...args) {
			if (boundSockets() < 5) return bind.apply(this, args);
			this.emit('error', Object.assign(new Error('bind EMFILE'), { code: 'EMFILE' }));
			return this;
		});
		for (let round = 0; round < 5; round++) {
			const { transport } = await open();
			expect([boundSockets(), socketControlOf(transport).oneSocketReason?.()]).toEqual([1, 'bind']);
			await transport.close();
		}
	});

	it.runIf(HAS_GROUPS)('is 1 while another node has the lock of the port', async () => {
		const port = await freePort();
		const lock = createServer().listen(`\0longbow-mesh/udp/${port}`);
		onTestFinished(() => void lock.close());
		const { transport } = await open({ port });
		expect([boundSockets(), socketControlOf(transport).oneSocketReason?.()]).toEqual([1, 'bind']);
	});
});

describe.runIf(process.platform === 'linux')('the port', () => {
	const HOSTS = ['0.0.0.0', '127.0.0.1', '127.0.0.2', '::', '::1'];
	const overlap = (...pair: string[]) =>
		pair[0] === pair[1] || pair.includes('::') || (pair.includes('0.0.0.0') && !pair.includes('::1'));

	it.each(HOSTS)('of a node on %s is in use for every address that overlaps, and only there', async (host) => {
		const { port } = await open({ host, port: await freePort() });
		for (const other of HOSTS) {
			const results = [
				await tryTransport({ host: other, port }),
				await tryTransport({ host: other, port, streams: true }),
				await tryPlainSocket(other, port),
				await tryPlainSocket(other, port, true),
			];
			expect(results, other).toEqual(new Array(4).fill(overlap(host, other) ? 'EADDRINUSE' : 'bound'));
		}
	});

	it.runIf(HAS_GROUPS)('goes to one node if a second one starts between the first socket and the group', async () => {
		const port = await freePort();
		const second = transportOf({ port });
		const { close } = Socket.prototype;
		let opening: Promise<unknown> | undefined;
		vi.spyOn(Socket.prototype, 'close').mockImplementationOnce(function (this: Socket) {
			close.call(this);
			opening = second.open(() => undefined);
			return this;
		});
		expect(await tryTransport({ port })).toBe('EADDRINUSE');
		expect(await opening).toEqual({ host: HOST, port });
		expect(boundSockets()).toBe(1);
	});

	it.runIf(HAS_GROUPS)('gets its group although a forked child keeps the first socket bound for a moment', async () => {
		const port = await freePort();
		const { close } = Socket.prototype;
		vi.spyOn(Socket.prototype, 'close').mockImplementationOnce(function (this: Socket) {
			setTimeout(() => close.call(this), 50);
			return this;
		});
		await open({ port });
		expect(boundSockets()).toBe(16);
	});

	it('can be bound while another thread starts child processes', async () => {
		const worker = new Worker(`setInterval(() => require('node:child_process').spawnSync('true'), 5)`, { eval: true });
		onTestFinished(async () => void (await worker.terminate()));
		await once(worker, 'online');
		// Each start has its own address, because a child can also keep the sockets of the previous start bound.
		const port = await freePort();
		for (let host = 2; host < 202; host++) expect(await tryTransport({ host: `127.0.0.${host}`, port })).toBe('bound');
	});
});

describe('packets', () => {
	it('of each sender arrive in order over IPv4 and IPv6, and are answered from the same port', async () => {
		const received = new Map<number, number[]>();
		const { transport, port } = await open({ host: '::' }, (input) => {
			if (input.type !== 'packet') return;
			const key = input.from.host.includes(':') ? -input.from.port : input.from.port;
			received.set(key, [...(received.get(key) ?? []), input.bytes[0]!]);
			transport.perform({ type: 'packet', to: input.from, bytes: input.bytes });
			blockTurn('even', 2);
		});
		const senders = await Promise.all(Array.from({ length: 20 }, (_, i) => sender(i % 2 ? '::1' : HOST, port)));
		// A connected socket receives only from the port to which it sends.
		let answers = 0;
		for (const socket of senders) socket.on('message', () => answers++);
		const numbers = Array.from({ length: 20 }, (_, index) => index);
		for (const number of numbers) {
			for (const socket of senders) socket.send(Uint8Array.of(number));
			if (number >= 10) await nextTurn();
		}
		await until('all packets are answered', () => answers === 400);
		expect([...received.values()]).toEqual(senders.map(() => numbers));
	});

	it.runIf(HAS_GROUPS)('behind a full batch of one socket count as a backlog until they are read', async () => {
		let received = 0;
		const { transport, port } = await open({}, () => received++);
		const socket = await sender(HOST, port);
		await Promise.all(Array.from({ length: 100 }, () => new Promise((sent) => socket.send(Uint8Array.of(0), sent))));
		do await nextTurn();
		while (socketControlOf(transport).takeBacklog?.() || received === 0);
		expect(received).toBe(100);
	});

	it('are not delivered after the close, even if they have waited for a later turn', async () => {
		let received = 0;
		const { transport, port } = await open({}, () => {
			blockTurn('even', 20);
			if (++received === 60) void transport.close();
		});
		for (const socket of await Promise.all(Array.from({ length: 20 }, () => sender(HOST, port))))
			for (let i = 0; i < 5; i++) socket.send(Uint8Array.of(i));
		await until('the transport closes', () => received >= 60);
		await transport.close();
		for (let turn = 0; turn < 5; turn++) await nextTurn();
		expect(received).toBe(60);
	});
});

it('a node asks a transport for its backlog through a proxy that binds only the documented methods', async () => {
	const inner = transportOf({ streams: true });
	const documented: Partial<Transport> = {
		open: (deliver) => inner.open(deliver),
		perform: (output) => inner.perform(output),
		retain: (stream) => inner.retain?.(stream),
		close: () => inner.close(),
	};
	const takeBacklog = vi.spyOn(socketControlOf(inner), 'takeBacklog');
	const socketCount = vi.spyOn(socketControlOf(inner), 'socketCount');
	const transport = new Proxy(inner, {
		get: (target, key, receiver) => Reflect.get(documented, key) ?? Reflect.get(target, key, receiver),
	});
	const mesh = await createMesh({ name: 'a', transport });
	onTestFinished(() => mesh.close());
	const peer = await createMesh({ name: 'b', bindHost: HOST, port: 0, seeds: [`${HOST}:${mesh.address.port}`] });
	await mesh.ready({ members: 2 });
	await peer.close();
	await until('the peer is dead', () => mesh.members.length === 1);
	expect(takeBacklog).toHaveReturned();
	expect(socketCount).toHaveReturned();
});

it("a node reads no undocumented identifier of the application's transport, which could be a field of its own", async () => {
	const inner = transportOf({ streams: true });
	const own: Transport = {
		faults: inner.faults,
		open: (deliver) => inner.open(deliver),
		perform: (output) => inner.perform(output),
		close: () => inner.close(),
	};
	const read = new Set<string | symbol>();
	const transport = new Proxy(own, { get: (target, key) => read.add(key) && Reflect.get(target, key) });
	const mesh = await createMesh({ name: 'a', transport });
	onTestFinished(() => mesh.close());
	const peer = await createMesh({ name: 'b', bindHost: HOST, port: 0, seeds: [`${HOST}:${mesh.address.port}`] });
	await mesh.ready({ members: 2 });
	expect(oneSocketReasonOf(mesh)).toBeUndefined();
	await peer.close();
	await until('the peer is dead', () => mesh.members.length === 1);
	const documented: unknown[] = [...Object.keys(own), 'retain'];
	// Nor a symbol, which the trap of a proxy may be unable to print.
	expect([...read].filter((key) => !documented.includes(key))).toEqual(['longbow-mesh.sockets']);
});

it.each([
	[1, 'udpSockets is 1'],
	[16, HAS_GROUPS ? undefined : 'only Linux'],
])('the doctor finds long turns with udpSockets: %i, and gives the cause: %s', async (udpSockets, cause) => {
	const mesh = await createMesh({ bindHost: HOST, port: 0, udpSockets });
	onTestFinished(() => mesh.close());
	const busy = setInterval(() => blockTurn('even', 200), 10);
	onTestFinished(() => clearInterval(busy));
	const { checks } = await new Doctor({ mesh, formatSetting: asOption, noNetwork: undefined }).examine({
		only: ['clock'],
	});
	expect(checks[0]?.result).toBe('warn');
	if (cause) expect(checks[0]?.why).toContain(cause);
	else expect(checks[0]?.why).not.toContain('socket');
});
