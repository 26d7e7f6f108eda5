// Real Socket.IO servers and clients in this process, which records what each client receives.

import { createServer as createHttpServer } from 'node:http';
import { onTestFinished } from 'vitest';
import { listen } from '../service-servers.ts';
import { until } from '../until.ts';
import type { Backend, Link } from './backends.ts';
import {
	type ClientSocket,
	connectClient,
	createServer,
	type Namespace,
	type Rooms,
	type Server,
	type Socket,
	type VERSIONS,
} from './packages.ts';

export interface Settings {
	readonly version?: (typeof VERSIONS)[number];
	/** Options of all servers. The clients use the same parser. */
	readonly options?: { readonly parser?: unknown } & Readonly<Record<string, unknown>>;
}

export interface Client {
	readonly client: ClientSocket;
	/** Its socket on the server. */
	readonly socket: Socket;
}

interface Running {
	readonly io: Server;
	readonly link: Link;
	readonly url: string;
}

/** Has no clients, and exists on every server. */
const CONTROL = '/control';

/**
 * The first letter of a client's name is its server. Clients acknowledge the event `who` with their name, `echo` with
 * its argument, and no other.
 */
export class Deployment {
	readonly #backend: Backend;
	readonly #settings: Settings;
	readonly #servers = new Map<string, Running>();
	readonly #clients = new Map<string, ClientSocket>();
	readonly #sockets = new Map<string, Socket>();
	#received: Record<string, unknown[][]> = {};

	constructor(backend: Backend, settings: Settings = {}) {
		this.#backend = backend;
		this.#settings = settings;
	}

	/** Starts a server with the dynamic namespaces `/team-*`. `setup` runs before its backend is ready. */
	async start(name: string, setup?: (io: Server) => void): Promise<Namespace> {
		const link = await this.#backend(name);
		const io = createServer({ adapter: link.adapter, ...this.#settings.options }, this.#settings.version);
		const http = createHttpServer();
		io.attach(http);
		io.of(CONTROL).on('barrier', (done: () => void) => done());
		for (const namespace of [io.sockets, io.of(/^\/team-/)]) namespace.on('connection', (each) => this.#accept(each));
		setup?.(io);
		this.#servers.set(name, { io, link, url: await listen(http) });
		onTestFinished(() => {
			for (const client of this.#clients.values()) client.close();
			return this.#servers.get(name)?.io === io ? this.stop(name) : undefined;
		});
		for (const each of this.#servers.values()) await each.link.ready();
		return io.sockets;
	}

	/** Starts the servers a, b and c. */
	async startThree(setup?: (io: Server) => void): Promise<[Namespace, Namespace, Namespace]> {
		return [await this.start('a', setup), await this.start('b', setup), await this.start('c', setup)];
	}

	server(name: string): Server {
		return this.#servers.get(name)!.io;
	}

	/** Shuts a server down in the order of the manual. */
	async stop(name: string): Promise<void> {
		const { io, link } = this.#servers.get(name)!;
		this.#servers.delete(name);
		await new Promise<void>((resolve) => io.close(resolve));
		await link.close();
	}

	async connect(name: string, rooms: Rooms = [], namespace = '/'): Promise<Client> {
		const { url, link } = this.#servers.get(name[0]!)!;
		const client = connectClient(url + namespace, { auth: { name, rooms }, parser: this.#settings.options?.parser });
		this.#clients.set(name, client);
		const record = (...event: unknown[]): void => {
			this.#received[name] = [...(this.#received[name] ?? []), event];
		};
		client.onAny((event, ...args) => record(event, ...args.filter((each) => typeof each !== 'function')));
		client.on('disconnect', (reason: string) => record('disconnect', reason));
		client.on('who', (done: (name: string) => void) => done(name));
		client.on('echo', (value: unknown, done: (value: unknown) => void) => done(value));
		await until(`${name} is connected`, () => client.connected, undefined, 1);
		await link.ready();
		return { client, socket: this.#sockets.get(name)! };
	}

	/** Waits until everything has arrived, and returns the events of each client since the previous call. */
	async received(): Promise<Record<string, unknown[][]>> {
		// Both backends keep the order of a sender. Later rounds wait for what handlers have sent in earlier ones.
		for (let round = 0; round < 3; round++) {
			await Promise.all([...this.#servers.values()].map(({ io }) => io.of(CONTROL).serverSideEmitWithAck('barrier')));
			const connected = [...this.#clients.values()].filter((client) => client.connected);
			// The call rejects if the client is disconnected meanwhile.
			await Promise.allSettled(connected.map((client) => client.emitWithAck('barrier')));
		}
		const received = this.#received;
		this.#received = {};
		return received;
	}

	#accept(socket: Socket): void {
		const { name, rooms = [] } = socket.handshake.auth;
		this.#sockets.set(name, socket);
		socket.join(rooms);
		socket.on('barrier', (done: () => void) => done());
	}
}
