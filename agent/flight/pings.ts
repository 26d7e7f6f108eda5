// Pings the clients of the status API, so that a NAT does not forget a quiet connection.

import type { Http2Session } from 'node:http2';
import type { Server } from '@grpc/grpc-js';

/** The time from the answer to a ping until the next ping. */
export const PING_SECONDS = 30;

/**
 * Call it after the server has got its connection injector. The pings of grpc-js itself would end the running calls of
 * a client that has closed its channel.
 */
export function pingClients(server: Server): void {
	// biome-ignore lint/complexity/useLiteralKeys: the field is private, and grpc-js has no other way to its sessions
	for (const http2Server of server['http2Servers'].keys()) http2Server.on('session', pingRegularly);
}

/**
 * A ping never times out, because a client that is cut off would not learn of the end. TCP retransmits it for about
 * 15 minutes, whereas its own keep-alive gives up after 10 s in Node.js.
 */
function pingRegularly(session: Http2Session): void {
	const again = (): void => void timer.refresh();
	const timer = setTimeout(() => {
		if (session.destroyed) return;
		// After a GOAWAY, Node.js sends no ping. A client must acknowledge empty settings too.
		if (session.closed) session.settings({}, again);
		else session.ping(again);
	}, PING_SECONDS * 1_000).unref();
	session.once('close', () => clearTimeout(timer));
}
