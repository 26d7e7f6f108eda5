// A service with the default options of `runService` on one protocol. From SIGTERM on, the test moves its clock.

import { readFileSync } from 'node:fs';
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { createMesh, runService } from 'longbow-mesh';
import { WebSocketServer } from 'ws';

/** A part of the node's `Runtime`. Importing that type would add all sources to the compilation of the recipes. */
interface Runtime {
	readonly clock: { now: () => number };
	timer(callback: () => void): { set(at: number): void };
}

const { PROTOCOL = '', BODY_BYTES } = process.env;
const body = Buffer.alloc(Number(BODY_BYTES), 'a');
const tls = { key: readFileSync('key.pem'), cert: readFileSync('cert.pem') };
/** By default, a session rejects new streams while it holds over 10 MB. */
const room = { maxSessionMemory: 100 };
const mesh = await createMesh({ bindHost: '127.0.0.1', port: 0 });
let slow: ServerResponse | undefined;

function respond({ url }: IncomingMessage, response: ServerResponse): void {
	if (url === '/events') response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: 1\n\n');
	else if (url === '/slow') slow = response;
	else response.end(url === '/download' ? body : 'ok');
	if (url === '/slow') console.log('holds a request');
}

const SERVERS: Record<string, () => Server> = {
	'HTTP/1': () => withWebSockets(http.createServer(respond)),
	HTTPS: () => withWebSockets(https.createServer(tls, respond)),
	'HTTP/2': () => http2.createServer(room, respond as never),
	'HTTP/2 with TLS': () => http2.createSecureServer({ ...tls, ...room }, respond as never),
};

function withWebSockets(server: http.Server): Server {
	new WebSocketServer({ server });
	return server;
}

// On a clock that stands still, a loaded machine cannot use up `closeMs`.
const { runtime } = (mesh as unknown as { internals: { scope: { runtime: Runtime } } }).internals.scope;
const { now } = runtime.clock;
const leave = mesh.leave.bind(mesh);
let signalledAt = 0;
let sinceSignal = 0;
process.prependListener('SIGTERM', () => {
	signalledAt = Math.ceil(now());
	runtime.clock.now = () => signalledAt + sinceSignal;
	console.log('drains');
});
process.on('message', (command: number | 'answer') => {
	if (command === 'answer') slow?.end(body);
	else sinceSignal = command;
	runtime.timer(() => process.send?.('done')).set(runtime.clock.now());
});
process.channel?.unref();
mesh.leave = () => {
	console.log(`leaves after ${sinceSignal} ms`);
	const offset = runtime.clock.now() - now();
	runtime.clock.now = () => now() + offset;
	return leave();
};

const server = SERVERS[PROTOCOL]!();
await runService(mesh, {
	listen: () => server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port)),
	close: () => console.log('closes'),
});
