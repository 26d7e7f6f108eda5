// The systems that the message benchmark compares, behind one interface. Process 0 sends; the others count and echo.

import { once } from 'node:events';
import { createRequire } from 'node:module';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { resolve } from 'node:path';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { createAdapter } from '../../src/socket-io/index.ts';
import { Chunks, Fifo } from '../../src/wire/index.ts';
import { machineMs } from './fork.ts';

export const HOST = '127.0.0.1';
const REQUEST_TIMEOUT_MS = 5_000;
const GATHER_MS = 1;

export interface Setup {
	readonly system:
		| 'mesh'
		| 'meshTraced'
		| 'meshUnsampled'
		| 'meshAdapter'
		| 'redis'
		| 'redisTuned'
		| 'redisAdapter'
		| 'nats'
		| 'natsTuned'
		| 'tcp';
	readonly index: number;
	/** The port of the broker, or of the receivers that have started. */
	readonly ports: readonly number[];
	/** The broker's certificate. If set, NATS uses TLS and the mesh a key. */
	readonly certificate: string | undefined;
	/** If set, only this many receivers subscribe. */
	readonly subscribers?: number | undefined;
	/** Whether the mesh names the subscribers with `to`. */
	readonly isTargeted?: boolean | undefined;
	/** Members probe every 2 s, so that their idle CPU time does not hide that of a few messages. */
	readonly isQuiet?: boolean | undefined;
}

export interface Counts {
	received: number;
	suspicions: number;
	readonly delaysMs: number[];
	awaited?: { readonly received: number; resolve(): void };
}

export interface Endpoint {
	readonly port: number;
	request?(data: Uint8Array): Promise<unknown>;
	/** A text starts with the time of sending. */
	publish(data: Uint8Array | string): unknown;
	/** Waits for a burst if `publish` returns no promise. NATS waits only for the broker, which favours it. */
	flush?(): Promise<unknown>;
}

export type Systems = Partial<Record<Setup['system'], (setup: Setup, counts: Counts) => Promise<Endpoint>>>;

export const load: NodeJS.Require = createRequire(resolve('test/tools/package.json'));

/** Returns undefined for a system without a broker. */
export function brokerOf(system: Setup['system']): 'nats' | 'redis' | undefined {
	return (['nats', 'redis'] as const).find((broker) => system.startsWith(broker));
}

/** Counts a published message, and reads one in 64. */
function count<T>(counts: Counts, message: T, textOf: (message: T) => string): void {
	const sentAt = ++counts.received % 64 === 0 ? Number.parseFloat(textOf(message)) : 0;
	if (sentAt > 0) counts.delaysMs.push(machineMs() - sentAt);
	if (counts.received === counts.awaited?.received) counts.awaited.resolve();
}

function subscribes({ index, subscribers = index }: Setup): boolean {
	return index > 0 && index <= subscribers;
}

export async function join({ index, ports, certificate, isQuiet }: Setup): Promise<Mesh> {
	const keys = certificate ? [new Uint8Array(16).fill(7)] : [];
	const seeds = ports.map((port) => `${HOST}:${port}`);
	const timing = isQuiet ? { protocolPeriodMs: 2_000, ackTimeoutMs: 1_000 } : {};
	const node = await createMesh({ name: `n${index}`, bindHost: HOST, port: 0, seeds, keys, ...timing });
	await node.ready({ members: ports.length + 1 });
	return node;
}

export async function mesh(setup: Setup, counts: Counts, prepare?: (node: Mesh) => void): Promise<Endpoint> {
	const node = await join(setup);
	prepare?.(node);
	const to = Array.from({ length: setup.subscribers ?? 0 }, (_, i) => `n${i + 1}`);
	const options = setup.isTargeted ? { to } : undefined;
	if (subscribes(setup)) node.subscribe('event', (message) => count(counts, message, (each) => each.text()));
	node.handle('echo', ({ bytes }) => {
		counts.received++;
		return bytes;
	});
	node.on('suspect', () => counts.suspicions++);
	return {
		port: node.address.port,
		request: (data) => node.request('n1', 'echo', data),
		publish: (data) => node.publish('event', data, options),
	};
}

/** Holds messages back for a moment, as the mesh does at a high rate, so that the client writes them together. */
function gathering(publish: Endpoint['publish']): Endpoint['publish'] {
	const pending: (Uint8Array | string)[] = [];
	const flush = (): void => {
		for (const data of pending.splice(0)) publish(data);
	};
	return (data) => {
		if (pending.push(data) === 1) setTimeout(flush, GATHER_MS);
	};
}

async function connectToNats({ index, ports: [port], certificate }: Setup, counts: Counts) {
	const tls = certificate && { tls: { caFile: certificate } };
	const connection = await load('nats').connect({ servers: `${HOST}:${port}`, noAsyncTraces: true, ...tls });
	const callback = (_: unknown, message: { string(): string }): void => count(counts, message, (each) => each.string());
	if (index > 0) connection.subscribe('event', { callback });
	connection.subscribe(`echo${index}`, {
		callback(_: unknown, message: { data: Uint8Array; respond(data: Uint8Array): void }) {
			counts.received++;
			message.respond(message.data);
		},
	});
	await connection.flush();
	return connection;
}

async function nats(setup: Setup, counts: Counts): Promise<Endpoint> {
	const connection = await connectToNats(setup, counts);
	return {
		port: setup.ports[0]!,
		request: (data) => connection.request('echo1', data, { timeout: REQUEST_TIMEOUT_MS }),
		publish: (data) => connection.publish('event', data),
		flush: () => connection.flush(),
	};
}

/** Avoids the client's `request`, which costs more than a `publish` with a reply subject and a timeout. */
async function natsTuned(setup: Setup, counts: Counts): Promise<Endpoint> {
	const connection = await connectToNats(setup, counts);
	const inbox = `inbox${setup.index}`;
	const waiting = new Map<string, (response: unknown) => void>();
	let serial = 0;
	connection.subscribe(`${inbox}.*`, {
		callback: (_: unknown, response: { subject: string }) => waiting.get(response.subject)?.(response),
	});
	await connection.flush();
	const request = (data: Uint8Array): Promise<unknown> =>
		new Promise((resolve, reject) => {
			const reply = `${inbox}.${serial++}`;
			const timer = setTimeout(() => reject(new Error(`no response on ${reply}`)), REQUEST_TIMEOUT_MS);
			waiting.set(reply, (response) => {
				waiting.delete(reply);
				clearTimeout(timer);
				resolve(response);
			});
			connection.publish('echo1', data, { reply });
		});
	return { port: setup.ports[0]!, request, publish: gathering((data) => connection.publish('event', data)) };
}

function connectToRedis({ ports }: Setup) {
	return load('redis')
		.createClient({ url: `redis://${HOST}:${ports[0]}` })
		.connect();
}

/** It does not decode what it receives, like the others. */
async function redis(setup: Setup, counts: Counts): Promise<Endpoint> {
	const client = await connectToRedis(setup);
	if (subscribes(setup)) await client.subscribe('event', (bytes: Buffer) => count(counts, bytes, String), true);
	return { port: setup.ports[0]!, publish: (text) => client.publish('event', text) };
}

async function redisTuned(setup: Setup, counts: Counts): Promise<Endpoint> {
	const { port, publish } = await redis(setup, counts);
	return { port, publish: gathering(publish) };
}

/** Each receiver has one client, which is a stub, so that only the adapters differ. */
function socketIo({ index }: Setup, counts: Counts, adapter: unknown, port: number): Endpoint {
	const io = new (load('socket.io').Server)({ adapter });
	const writeToEngine = (frames: string[]): void => count(counts, frames, ([frame]) => frame!.split('"').at(-2)!);
	io.sockets.sockets.set('stub', { id: 'stub', client: { writeToEngine } });
	if (index > 0) io.sockets.adapter.addAll('stub', new Set(['room']));
	return { port, publish: (text) => io.to('room').emit('chat', { from: 'user:42', text }) };
}

async function meshAdapter(setup: Setup, counts: Counts): Promise<Endpoint> {
	const node = await join(setup);
	return socketIo(setup, counts, createAdapter(node), node.address.port);
}

async function redisAdapter(setup: Setup, counts: Counts): Promise<Endpoint> {
	const clients = [await connectToRedis(setup), await connectToRedis(setup)];
	const endpoint = socketIo(setup, counts, load('@socket.io/redis-adapter').createAdapter(...clients), setup.ports[0]!);
	// The adapter does not await its subscriptions.
	await clients[1].ping();
	return endpoint;
}

const Kind = { event: 0, echo: 1, flush: 2 } as const;
type Send = (kind: number, data: Uint8Array) => void;

/** Length-prefixed frames, written once per tick: a lower bound without topics, timeouts or reconnection. */
function framed(socket: Socket, receive: Send): Send {
	const chunks = new Chunks();
	const pending: Uint8Array[] = [];
	socket.setNoDelay().on('error', () => socket.destroy());
	socket.on('data', (chunk: Buffer) => {
		chunks.push(chunk);
		for (let length = chunks.peekUint32(); length && length <= chunks.length; length = chunks.peekUint32()) {
			const frame = chunks.take(length);
			receive(frame[4]!, frame.subarray(5));
		}
	});
	return (kind, data) => {
		const head = Buffer.allocUnsafe(5);
		head.writeUInt32BE(5 + data.length);
		head[4] = kind;
		if (pending.push(head, data) === 2) process.nextTick(() => socket.write(Buffer.concat(pending.splice(0))));
	};
}

async function tcp({ index, ports }: Setup, counts: Counts): Promise<Endpoint> {
	const server = createServer((socket) => {
		const send = framed(socket, (kind, data) => {
			if (kind !== Kind.flush) counts.received++;
			if (kind !== Kind.event) send(kind, data);
		});
	});
	await once(server.listen(0, HOST), 'listening');
	const peers = (index === 0 ? ports : []).map((port) => {
		const waiting = new Fifo<() => void>();
		const send = framed(connect(port, HOST), () => waiting.shift()());
		const call = (kind: number, data: Uint8Array): Promise<void> => {
			send(kind, data);
			return new Promise((done) => waiting.push(done));
		};
		return { send, call };
	});
	return {
		port: (server.address() as AddressInfo).port,
		request: (data) => peers[0]!.call(Kind.echo, data),
		publish(data) {
			for (const { send } of peers) send(Kind.event, data as Uint8Array);
		},
		flush: () => Promise.all(peers.map(({ call }) => call(Kind.flush, new Uint8Array(0)))),
	};
}

export const SYSTEMS: Systems = { mesh, meshAdapter, redis, redisTuned, redisAdapter, nats, natsTuned, tcp };
