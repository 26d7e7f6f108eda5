// Follows the connections of a service's server, so that a shutdown can end them without failing requests.

import type { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { Http2ServerRequest, ServerHttp2Session } from 'node:http2';

/** A server of `node:net`, `node:http`, `node:https` or `node:http2`. Bun's extends none of their classes. */
export interface Server extends EventEmitter {
	readonly listening: boolean;
	close(callback: () => void): unknown;
	closeAllConnections?(): void;
}

/** A socket, or a stream of HTTP/2. */
interface Connection extends EventEmitter {
	readonly destroyed: boolean;
	destroy(): unknown;
}

export class Connections {
	/** The number of connections so far. */
	accepted = 0;
	readonly #server: Server;
	/** Each with its latest response. `closeAllConnections` alone would miss WebSockets. */
	readonly #open = new Map<Connection, ServerResponse | undefined>();
	readonly #sessions = new Set<ServerHttp2Session>();
	#keepsAlive = true;

	constructor(server: Server) {
		this.#server = server;
		server.prependListener('connection', (socket: Connection) => {
			this.accepted++;
			this.#add(socket, undefined);
		});
		server.on('session', (session: ServerHttp2Session) => this.#addSession(session));
		// On a server of HTTP/2, the first listener for requests would change how it handles streams.
		if (server.listenerCount('request') === 0) return;
		server.prependListener('request', ({ stream, socket }: Http2ServerRequest, response: ServerResponse) => {
			this.#add(response.req.httpVersionMajor === 2 ? stream : socket, response);
			if (!this.#keepsAlive) askToClose(response);
		});
	}

	/** The requests whose response has not begun. */
	get unanswered(): number {
		return [...this.#open.values()].filter((response) => response?.headersSent === false).length;
	}

	/** Lets clients close their connections. If the server did, it would reset a request that is on its way. */
	endKeepAlive(): void {
		this.#keepsAlive = false;
		for (const response of this.#open.values()) if (response) askToClose(response);
		for (const session of this.#sessions) session.close();
	}

	/** Stops listening, and resolves when the last connection has ended. The application may have closed the server. */
	close(): Promise<void> {
		return new Promise((resolve) => this.#server.close(() => resolve()));
	}

	/** Resolves when the listeners of their `close` events have run, which may still use the node. */
	async destroy(): Promise<void> {
		const closed = [...this.#open.keys()].map(
			(each) => new Promise((resolve) => each.once('close', resolve).destroy()),
		);
		// For those that were opened before `listen` returned.
		this.#server.closeAllConnections?.();
		await Promise.all(closed);
	}

	#add(connection: Connection, response: ServerResponse | undefined): void {
		if (connection.destroyed) return;
		if (!this.#open.has(connection)) connection.once('close', () => this.#open.delete(connection));
		this.#open.set(connection, response);
	}

	#addSession(session: ServerHttp2Session): void {
		this.#sessions.add(session.once('close', () => this.#sessions.delete(session)));
		// A new client gets an answer first.
		if (!this.#keepsAlive) session.once('stream', () => session.close());
	}
}

function askToClose(response: ServerResponse): void {
	if (response.req.httpVersionMajor === 1 && !response.headersSent) response.setHeader('connection', 'close');
}
