// Ends streams when the application's server closes, which would otherwise wait for them forever.

import type { ServerResponse } from 'node:http';
import type { Server, Socket } from 'node:net';

/** A server emits no event when it begins to close. */
const POLL_MS = 100;
/** Time for a viewer to receive the end of its stream. */
const GRACE_MS = 500;

/** A server that never listens gets its connections from another process, and does not wait for them. */
const hasListened = new WeakSet<Server>();

/** Adapts the response so that its connection cannot keep the server of `outgoing` from closing. */
export function endWithServer(response: Response, outgoing: ServerResponse | undefined): Response {
	const socket = outgoing?.req?.socket as (Socket & { readonly server?: Server }) | undefined;
	const server = socket?.server;
	if (!outgoing || !socket || !server) return response;
	if (server.listening) hasListened.add(server);
	if (!hasListened.has(server)) return response;
	// One of `STREAM_HEADERS`.
	const isStream = response.headers.has('X-Accel-Buffering');
	// `close` ends only the connections that are idle at that moment, and a browser would reconnect over this one.
	if (isStream || !server.listening) outgoing.shouldKeepAlive = false;
	if (!isStream || response.body === null || socket.destroyed) return response;
	const untilClosing = new TransformStream({
		start(controller) {
			let timer = setInterval(() => {
				if (server.listening) return;
				clearInterval(timer);
				controller.terminate();
				timer = setTimeout(() => socket.destroy(), GRACE_MS).unref();
			}, POLL_MS).unref();
			outgoing.once('close', () => clearTimeout(timer));
		},
	});
	return new Response(response.body.pipeThrough(untilClosing), response);
}
