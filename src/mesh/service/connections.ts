// Follows the connections of a service's server, so that a shutdown can end them without failing requests.

import type { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { Http2ServerRequest, ServerHttp2Session } from 'node:http2';
import { Server as NetServer } from 'node:net';
import { askToClose } from './keep-alive.ts';

/**
 * A server of `node:net`, `node:http`, `node:https` or `node:http2`. This is an interface because Bun's server extends
 * none of their classes.
 */
export interface Server extends EventEmitter {
	readonly listening: boolean;
	close(callback: () => void): unknown;
	closeAllConnections?(): void;
	closeIdleConnections?(): void;
}

/** A socket, or a stream of HTTP/2. */
interface Connection extends EventEmitter {
	readonly destroyed: boolean;
	readonly remoteAddress?: string | undefined;
	readonly remotePort?: number | undefined;
	destroy(): unknown;
}

/** A response, and the connection that carries it. */
export interface Exchange {
	readonly response: ServerResponse;
	readonly connection: Connection;
	/**
	 * The address of the client, if `connection` is a TLS socket or a stream of HTTP/2. No public property leads from
	 * those to the socket that the server has accepted.
	 */
	readonly client: string | undefined;
}

export class Connections {
	/** The number of connections so far. */
	accepted = 0;
	readonly #server: Server;
	/**
	 * The open connections, each with its latest exchange, and the unfinished ones that were pipelined before it. They are
	 * tracked because `closeAllConnections` misses WebSockets.
	 */
	readonly #open = new Map<Connection, readonly Exchange[]>();
	readonly #acceptedSockets = new WeakSet<Connection>();
	readonly #sessions = new Set<ServerHttp2Session>();
	#keepsAlive = true;
	#isClosing = false;

	constructor(server: Server) {
		this.#server = server;
		server.prependListener('connection', (socket: Connection) => {
			this.accepted++;
			this.#acceptedSockets.add(socket);
			this.#track(socket, []);
		});
		server.on('session', (session: ServerHttp2Session) => this.#addSession(session));
		// Adds no listener if the server has none, because the first `request` listener changes how an HTTP/2 server
		// handles streams.
		if (server.listenerCount('request') === 0) return;
		server.prependListener('request', (request: Http2ServerRequest, response: ServerResponse) =>
			this.#addExchange(request, response),
		);
	}

	get exchanges(): Exchange[] {
		return [...this.#open.values()].flat();
	}

	/**
	 * Asks the clients of HTTP/1 to close their connections. If the server closed them, it could reset a request that is
	 * in flight.
	 */
	endKeepAlive(): void {
		this.#keepsAlive = false;
		for (const exchanges of this.#open.values()) for (const { response } of exchanges.slice(-1)) askToClose(response);
	}

	/** Stops listening, and resolves when the last connection has ended. The application may have closed the server. */
	async close(): Promise<void> {
		const server = this.#server;
		this.#isClosing = true;
		// After an earlier GOAWAY, clients would reconnect to this process, and lose the requests that cross the next one.
		for (const session of this.#sessions) session.close();
		const closeServer = (): Promise<void> => new Promise((resolve) => server.close(() => resolve()));
		if (!this.exchanges.some(isUnsent)) return closeServer();
		// `close` of `node:http` would destroy these connections as idle. That of `node:net` only stops listening, but Bun's
		// server does not have it.
		if (!(server instanceof NetServer)) return this.#untilSent().then(closeServer);
		const closed = new Promise((resolve) => NetServer.prototype.close.call(server, resolve));
		await this.#untilSent();
		this.#server.closeIdleConnections?.();
		await closed;
	}

	/** Destroys the connections that none of these exchanges needs. */
	destroyExcept(spared: readonly Exchange[]): void {
		const needed = new Set(spared.map(({ connection }) => connection));
		const clients = new Set(spared.map(({ client }) => client));
		for (const connection of this.#open.keys()) {
			const isUnderlying = this.#acceptedSockets.has(connection) && clients.has(clientOf(connection));
			if (!needed.has(connection) && !isUnderlying) connection.destroy();
		}
	}

	/**
	 * Destroys the connections. Resolves after their `close` listeners have run, because those may still use the node.
	 */
	async destroy(): Promise<void> {
		const closed = [...this.#open.keys()].map(
			(each) => new Promise((resolve) => each.once('close', resolve).destroy()),
		);
		// Also closes the connections that were opened before `listen` returned, which are not tracked.
		this.#server.closeAllConnections?.();
		await Promise.all(closed);
	}

	async #untilSent(): Promise<void> {
		for (let unsent = this.exchanges.filter(isUnsent); unsent.length > 0; unsent = this.exchanges.filter(isUnsent))
			await Promise.all(unsent.map(sent));
	}

	#addExchange({ httpVersionMajor, stream, socket }: Http2ServerRequest, response: ServerResponse): void {
		const connection: Connection = httpVersionMajor === 2 ? stream : socket;
		const client = this.#acceptedSockets.has(connection) ? undefined : clientOf(socket);
		const earlier = this.#open.get(connection)?.filter((each) => !each.response.writableFinished) ?? [];
		this.#track(connection, [...earlier, { response, connection, client }]);
		if (!this.#keepsAlive) askToClose(response);
	}

	#track(connection: Connection, exchanges: readonly Exchange[]): void {
		if (connection.destroyed) return;
		if (!this.#open.has(connection)) connection.once('close', () => this.#open.delete(connection));
		this.#open.set(connection, exchanges);
	}

	#addSession(session: ServerHttp2Session): void {
		this.#sessions.add(session.once('close', () => this.#sessions.delete(session)));
		// Its TLS handshake has ended after `close`. Its first request still gets a response.
		if (this.#isClosing) session.once('stream', () => session.close());
	}
}

/** Whether a response of HTTP/1 has ended, and a part of it is still in this process. */
function isUnsent({ response, connection }: Exchange): boolean {
	const { req, writableEnded, writableFinished } = response;
	return req.httpVersionMajor === 1 && writableEnded && !writableFinished && !connection.destroyed;
}

/** Also resolves if the connection closes first. */
function sent({ response, connection }: Exchange): Promise<unknown> {
	return new Promise((resolve) => {
		response.once('finish', resolve);
		connection.once('close', resolve);
	});
}

function clientOf({ remoteAddress, remotePort }: Connection): string {
	return `${remoteAddress} ${remotePort}`;
}
