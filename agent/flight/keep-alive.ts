// Finds the clients that have vanished, when their places as viewers are needed.

import type { Socket } from 'node:net';

const IDLE_MS = 15_000;
/** The idle time, and the ten probes at intervals of 1 s after which the kernel gives up, with a margin. */
const PROBING_MS = 30_000;

/**
 * `MeshHear` writes nothing while its topic is quiet, so a client that has vanished would remain a viewer for ever. TCP
 * keep-alive finds it, and unlike a ping of HTTP/2 spares a client that is only suspended or blocked. But it also drops
 * a client during a short outage, and that client never learns of it. So it runs only after a stream has been rejected.
 */
export class KeepAlive {
	readonly #sockets: ReadonlySet<Socket>;
	#timer: NodeJS.Timeout | undefined;

	constructor(sockets: ReadonlySet<Socket>) {
		this.#sockets = sockets;
	}

	probe(): void {
		for (const socket of this.#sockets) socket.setKeepAlive(true, IDLE_MS);
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => this.stop(), PROBING_MS).unref();
	}

	stop(): void {
		clearTimeout(this.#timer);
		for (const socket of this.#sockets) socket.setKeepAlive(false);
	}
}
