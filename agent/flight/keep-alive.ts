// Keeps quiet connections open, and finds the clients that have vanished when their places as viewers are needed.

import type { Socket } from 'node:net';

/** The kernel probes a connection that has been idle for this long, once a second. */
const IDLE_MS = 15_000;
/** The idle time, and the ten unanswered probes after which the kernel gives up, with a margin. */
const ALL_PROBES_MS = 30_000;
const ONE_PROBE_MS = 500;
/** With `IDLE_MS`, a connection is silent for at most a minute. Ten single probes take over seven minutes. */
const PAUSE_MS = 45_000;

/**
 * `MeshHear` writes nothing while its topic is quiet. A NAT or firewall would then forget the connection, and a client
 * that has vanished would remain a viewer for ever. TCP keep-alive prevents both, and unlike a ping of HTTP/2 spares a
 * client that is only suspended or blocked. But it drops a client in an outage of 10 s, and that client never learns of
 * it. Node.js 20 cannot set the interval of the probes, so keep-alive is on for only one probe at a time.
 */
export class KeepAlive {
	readonly #sockets: ReadonlySet<Socket>;
	#timer: NodeJS.Timeout | undefined;

	constructor(sockets: ReadonlySet<Socket>) {
		this.#sockets = sockets;
	}

	start(): void {
		this.#pause();
	}

	/** Drops the clients that do not answer now. */
	dropVanished(): void {
		this.#probeFor(ALL_PROBES_MS);
	}

	stop(): void {
		clearTimeout(this.#timer);
	}

	#probeFor(durationMs: number): void {
		for (const socket of this.#sockets) socket.setKeepAlive(true, IDLE_MS);
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => this.#pause(), durationMs).unref();
	}

	#pause(): void {
		for (const socket of this.#sockets) socket.setKeepAlive(false);
		clearTimeout(this.#timer);
		this.#timer = setTimeout(() => this.#probeFor(ONE_PROBE_MS), PAUSE_MS).unref();
	}
}
