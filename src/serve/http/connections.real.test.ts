// Clients that hold many connections or send unusable requests, over real connections on loopback.

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { Agent, createServer, get } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { closeServers, serve } from '../../../test/support/http-server.ts';
import { start } from '../../../test/support/mesh.ts';
import { listen } from '../../../test/support/service-servers.ts';
import { until } from '../../../test/support/until.ts';
import { MAX_CONNECTIONS, MAX_KEPT_CONNECTIONS, manageConnections } from './connections.ts';
import { createHandler } from './handler.ts';

afterEach(closeServers);

function statusOf(url: string, agent: Agent | false = false): Promise<number | undefined> {
	return new Promise((resolve, reject) => {
		get(url, { agent }, (response) => response.resume().on('end', () => resolve(response.statusCode))).on(
			'error',
			reject,
		);
	});
}

async function open(address: string, input: string): Promise<Socket> {
	const socket = connect(Number(address.split(':')[1]), '127.0.0.1').on('error', () => undefined);
	onTestFinished(() => void socket.destroy());
	await once(socket, 'connect');
	socket.write(input);
	return socket;
}

describe('many connections', () => {
	it('of a keep-alive pool all get their responses, and so does a probe', async () => {
		const { address } = await serve();
		const agent = new Agent({ keepAlive: true, maxFreeSockets: 400 });
		onTestFinished(() => agent.destroy());
		for (let round = 0; round < 2; round++) {
			const requests = Array.from({ length: 400 }, (_, i) =>
				statusOf(`http://${address}/api/v1/route?key=${i}`, agent),
			);
			expect(new Set(await Promise.all(requests))).toEqual(new Set([200]));
			expect(await statusOf(`http://${address}/healthz`)).toBe(200);
		}
		expect(Object.values(agent.freeSockets).flat().length).toBeLessThanOrEqual(MAX_KEPT_CONNECTIONS);
	});

	it.each([
		['send nothing', ''],
		['send half a request', 'GET / HTTP/1.1\r\n'],
		['do not read their response', 'GET /large HTTP/1.1\r\nHost: x\r\n\r\n'],
	])('that %s make room, oldest first, and a stream stays open', async (_, input) => {
		// Without the short timeouts of the real server, only the limit closes connections.
		const server = createServer();
		manageConnections(server);
		server.on('request', ({ url }, response) => {
			if (url === '/stream') response.write('a');
			else response.end(url === '/large' ? Buffer.alloc(32 << 20) : 'ok');
		});
		const accepted: Socket[] = [];
		server.on('connection', (socket) => accepted.push(socket));
		await once(server.listen(0, '127.0.0.1'), 'listening');
		onTestFinished(() => server.close().closeAllConnections());
		const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
		await once(await open(address, 'GET /stream HTTP/1.1\r\nHost: x\r\n\r\n'), 'data');
		await open(address, input);
		await until('the input', () => accepted[1]?.bytesRead === input.length);
		for (let count = 2; count < MAX_CONNECTIONS; count++) await open(address, '');
		expect(await statusOf(`http://${address}/`)).toBe(200);
		expect(accepted.slice(0, 3).map(({ destroyed }) => destroyed)).toEqual([false, true, false]);
	});
});

describe('an unusable request', () => {
	it.each([400, 50_000])('with %i keys gets an error that names the limit', async (count) => {
		const { address } = await serve();
		const query = Array.from({ length: count }, () => `key=${randomUUID()}`).join('&');
		const response = await fetch(`http://${address}/api/v1/route?${query}`);
		expect([response.status, await response.json()]).toEqual([
			431,
			{ error: expect.stringMatching(/limit of 16384 bytes.*fewer keys/) },
		]);
	});

	it('with a space in a key gets status 400 and a reason', async () => {
		const socket = await open((await serve()).address, 'GET /api/v1/route?key=a b HTTP/1.1\r\nHost: x\r\n\r\n');
		expect(await text(socket)).toMatch(/^HTTP\/1.1 400 .*\{"error":"the request is not valid HTTP/s);
	});

	it.each(['a b', '1.2.3.4.5'])('with the invalid host %s gets status 400 and a reason', async (host) => {
		const request = `GET /api/v1/route?key=a HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`;
		const socket = await open((await serve()).address, request);
		expect(await text(socket)).toMatch(/^HTTP\/1.1 400 .*\{"error":"the Host header and the path/s);
	});
});

describe('a request of HTTP/1.0 without a Host header', () => {
	async function statusOfRequest(address: string, line: string, headers = ''): Promise<number> {
		const response = await text(await open(address, `${line} HTTP/1.0\r\n${headers}\r\n`));
		return Number(response.split(' ')[1]);
	}

	it.each([
		['GET /readyz', 200, 503],
		['HEAD /readyz', 200, 503],
		['OPTIONS /readyz', 200, 503],
		['OPTIONS /ready', 200, 503],
		['OPTIONS /', 200, 503],
		['OPTIONS /healthz', 200, 200],
		['OPTIONS /health', 200, 200],
		['POST /readyz', 405, 405],
		['GET /metrics', 200, 200],
	])('for %s gets %i from a ready node, and %i from another', async (line, ...expected) => {
		const servers = [await serve(), await serve({ ready: () => ({ ready: false, reasons: ['It drains.'] }) })];
		expect(await Promise.all(servers.map(({ address }) => statusOfRequest(address, line)))).toEqual(expected);
	});

	it.each(['GET /ops/readyz', 'OPTIONS /ops/readyz'])('for %s is answered by createHandler', async (line) => {
		const mesh = await start('a');
		await mesh.ready();
		const server = createServer(createHandler(mesh));
		onTestFinished(() => void server.close());
		expect(await statusOfRequest(new URL(await listen(server)).host, line)).toBe(200);
	});

	it.each(['', 'Host:\r\n'])('with the headers %j does not pass the check for cross-site requests', async (headers) => {
		const examine = vi.fn();
		const { address } = await serve({ examine });
		expect(await statusOfRequest(address, 'GET /api/v1/doctor', headers)).toBe(403);
		expect(examine).not.toHaveBeenCalled();
	});
});
