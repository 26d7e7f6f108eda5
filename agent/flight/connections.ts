// The connections of the status API: limits their number, and knows how long each client has been silent.

import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';

/** As many as the HTTP server keeps. */
export const MAX_CONNECTIONS = 1_024;

/** A call of grpc-js. It emits `cancelled` at its end, whoever has ended it. */
export interface Call extends EventEmitter {
	getPeer(): string;
}

interface Connection {
	readonly socket: Socket;
	readonly host: string | undefined;
	/** In the form of `getPeer`, the only link from a call to its socket. */
	readonly peer: string;
	bytesRead: number;
	silentSeconds: number;
}

export class Connections {
	/** Oldest first. */
	readonly #open = new Set<Connection>();
	readonly #listeners = new Set<Call>();
	#timer: NodeJS.Timeout | undefined;

	add(socket: Socket): void {
		this.#timer ??= setInterval(() => this.#tick(), 1_000).unref();
		if (this.#open.size >= MAX_CONNECTIONS) this.#makeRoom();
		const { remoteAddress: host, remotePort } = socket;
		const connection = { socket, host, peer: `${host}:${remotePort}`, bytesRead: 0, silentSeconds: 0 };
		this.#open.add(connection);
		socket.once('close', () => this.#open.delete(connection));
	}

	/** Keeps the connection of a call open while it runs. The caller must limit such calls to far below the connections. */
	keep(listener: Call): void {
		this.#listeners.add(listener);
		listener.once('cancelled', () => this.#listeners.delete(listener));
	}

	/** The time since the client of a call last sent anything, such as the answer to a ping. */
	silentSeconds(call: Call): number {
		const peer = call.getPeer();
		return [...this.#open].find((connection) => connection.peer === peer)?.silentSeconds ?? 0;
	}

	destroy(): void {
		clearInterval(this.#timer);
		for (const { socket } of this.#open) socket.destroy();
	}

	/** HTTP/2 reads a socket without emitting its data. A pause of the agent counts as one second, however long it is. */
	#tick(): void {
		for (const connection of this.#open) {
			const { bytesRead } = connection.socket;
			connection.silentSeconds = bytesRead === connection.bytesRead ? connection.silentSeconds + 1 : 0;
			connection.bytesRead = bytesRead;
		}
	}

	/** A host that leaks connections loses its own, beginning with the one that it has not used for the longest time. */
	#makeRoom(): void {
		const kept = new Set([...this.#listeners].map((listener) => listener.getPeer()));
		const byHost = new Map<string | undefined, Connection[]>();
		for (const connection of this.#open) {
			if (kept.has(connection.peer)) continue;
			if (!byHost.has(connection.host)) byHost.set(connection.host, []);
			byHost.get(connection.host)!.push(connection);
		}
		const ofLargestHost = maxBy([...byHost.values()], ({ length }) => length);
		const unused = maxBy(ofLargestHost, ({ silentSeconds }) => silentSeconds);
		this.#open.delete(unused);
		unused.socket.destroy();
	}
}

/** The first of the largest items. */
function maxBy<T>(items: readonly T[], size: (item: T) => number): T {
	return items.reduce((largest, item) => (size(item) > size(largest) ? item : largest));
}
