// Stops a service under load on each protocol, and checks what its clients get and when it ends.

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { makeCertificate } from '../interop/support/kube-certificate.ts';
import { buildRecipe } from '../support/recipes.ts';
import { runInTest } from '../support/run-in-test.ts';

const BODY_BYTES = 30_000_000;
const PARALLEL = 10;

/** Resolves when the response has begun. Its body waits until it is read. */
type Get = (path: string) => Promise<Readable>;

let directory: string;
let ca: string;
let program: string;

beforeAll(async () => {
	directory = mkdtempSync(join(tmpdir(), 'longbow-protocols-'));
	ca = makeCertificate(directory).cert;
	program = await buildRecipe('test/manual/services/protocols.ts');
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

function connectHttp1(origin: string): Get {
	const isTls = origin.startsWith('https');
	const agent = isTls ? new https.Agent({ keepAlive: true, ca }) : new http.Agent({ keepAlive: true });
	const get = (url: string): http.ClientRequest => (isTls ? https.get(url, { agent }) : http.get(url, { agent }));
	onTestFinished(() => agent.destroy());
	return async (path) => (await once(get(`${origin}${path}`), 'response'))[0];
}

/** Like a browser, it sends all requests on one connection. */
function connectHttp2(origin: string): Get {
	const session = http2.connect(origin, { ca }).on('error', () => undefined);
	onTestFinished(() => session.destroy());
	return async (path) => {
		const stream = session.request({ ':path': path });
		await once(stream, 'response');
		return stream;
	};
}

/** The number of bytes until the body ends or is cut off. */
function lengthOf(body: Readable): Promise<number> {
	let length = 0;
	body.on('error', () => undefined).on('data', (data) => (length += data.length));
	return new Promise((resolve) => body.once('close', () => resolve(length)));
}

/** Sends short requests in parallel, on an old and on a new connection. Resolves to the failures. */
async function shortRequests(clients: readonly Get[]): Promise<unknown[]> {
	const requests = clients.flatMap((get) => Array.from({ length: PARALLEL }, () => get('/').then(lengthOf, String)));
	return (await Promise.all(requests)).filter((outcome) => outcome !== 'ok'.length);
}

async function openWebSocket(origin: string): Promise<{ readonly closed: Promise<unknown> }> {
	const socket = new WebSocket(origin.replace('http', 'ws'), { ca });
	await once(socket, 'open');
	return { closed: once(socket, 'close') };
}

it.each([
	['HTTP/1', 'http', connectHttp1],
	['HTTPS', 'https', connectHttp1],
	['HTTP/2', 'http', connectHttp2],
	['HTTP/2 with TLS', 'https', connectHttp2],
])('a service on %s fails no request in a shutdown, and ends with its last one', async (PROTOCOL, scheme, connect) => {
	const env = { PROTOCOL, BODY_BYTES: `${BODY_BYTES}` };
	const service = runInTest(process.execPath, [program], { cwd: directory, env, ipc: true });
	const prints = (line: string) => service.until(`it prints "${line}"`, () => service.lines.includes(line));
	/** A number is the new time of the service, in milliseconds since the signal. */
	async function command(message: number | 'answer'): Promise<void> {
		service.child.send(message);
		await once(service.child, 'message');
	}
	const origin = `${scheme}://127.0.0.1:${(await once(service.child, 'message'))[0]}`;
	const get = connect(origin);
	const slow = get('/slow');
	const download = await get('/download');
	const events = lengthOf(await get('/events'));
	const webSocket = connect === connectHttp1 ? await openWebSocket(origin) : undefined;
	await prints('holds a request');

	const atSignal = shortRequests([get]);
	service.signal('SIGTERM');
	await prints('drains');
	expect(await atSignal).toEqual([]);
	for (const ms of [2_000, 4_000]) {
		const [failures] = await Promise.all([shortRequests([get, connect(origin)]), command(ms)]);
		expect(failures).toEqual([]);
	}
	await command(5_000);
	await prints('closes');

	await command(7_900);
	expect(await lengthOf(download)).toBe(BODY_BYTES);
	await command(8_000);
	expect(await events).toBe('data: 1\n\n'.length);
	await webSocket?.closed;

	await command(11_000);
	await command('answer');
	const body = await slow;
	for (const ms of [11_100, 13_900]) await command(ms);
	expect(await lengthOf(body)).toBe(BODY_BYTES);
	await service.until('it exits', () => service.child.exitCode !== null);
	expect([await service.closed, service.lines]).toEqual([
		0,
		['holds a request', 'drains', 'closes', 'leaves after 13900 ms'],
	]);
});
