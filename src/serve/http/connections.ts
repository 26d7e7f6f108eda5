// Limits the connections of the HTTP server without locking out new clients, and answers requests that cannot be parsed.

import { type Server, type ServerResponse, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';

/** As in Node.js, because browsers send the cookies of all services on `localhost`. */
export const MAX_HEADER_BYTES = 16_384;
/** Further clients get `Connection: close`, because closing an idle connection can reset a request that is in flight. */
export const MAX_KEPT_CONNECTIONS = 256;
/** Leaves room for a pool that opens all its connections before it sends the first request. */
export const MAX_CONNECTIONS = 1_024;

/** The open connections, least recently used first, with their unfinished response. */
type Connections = Map<Duplex, ServerResponse | undefined>;

/** Call it before adding the request listener. */
export function manageConnections(server: Server): void {
	const connections: Connections = new Map();
	const kept = new Set<Duplex>();
	server.on('connection', (socket) => {
		connections.set(socket, undefined);
		socket.once('close', () => {
			connections.delete(socket);
			kept.delete(socket);
		});
		if (connections.size > MAX_CONNECTIONS) makeRoom(connections);
	});
	server.on('request', ({ socket }, response) => {
		if (!connections.delete(socket)) return;
		connections.set(socket, response);
		response.once('finish', () => {
			if (connections.get(socket) === response) connections.set(socket, undefined);
		});
		if (kept.size < MAX_KEPT_CONNECTIONS) kept.add(socket);
		if (!kept.has(socket)) response.setHeader('Connection', 'close');
	});
	server.on('clientError', (error, socket) => reject(error, socket, connections.get(socket)));
}

/** Closes the connection that has waited longest for its client to send or to read. */
function makeRoom(connections: Connections): void {
	for (const [socket, response] of connections) {
		if (response !== undefined && socket.writableLength === 0) continue;
		connections.delete(socket);
		socket.destroy();
		return;
	}
}

/** Node.js would answer without a body. */
function reject({ code, message }: NodeJS.ErrnoException, socket: Duplex, running: ServerResponse | undefined): void {
	const isMalformed = code?.startsWith('HPE_') === true;
	if (socket.writable && running === undefined) {
		if (code === 'HPE_HEADER_OVERFLOW') socket.end(errorText(431, TOO_LARGE));
		else if (isMalformed) socket.end(errorText(400, `the request is not valid HTTP/1.1 (${message})`));
		else socket.end(errorText(408, 'the request did not arrive in time'));
	}
	// Unread input would reset the connection before the client has read the error, so it is discarded until the timeout.
	if (!isMalformed || running !== undefined) socket.destroy();
}

const TOO_LARGE = `the URL and the headers exceed the limit of ${MAX_HEADER_BYTES} bytes (16 KiB); send fewer keys in each request`;

function errorText(status: number, error: string): string {
	const body = JSON.stringify({ error });
	const headers = ['Connection: close', 'Content-Type: application/json', `Content-Length: ${Buffer.byteLength(body)}`];
	return [`HTTP/1.1 ${status} ${STATUS_CODES[status]}`, ...headers, '', body].join('\r\n');
}
