// One check against real services: statuses, redirects, hand-written responses and host names.

import type { LookupAddress } from 'node:dns';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Addresses } from '../../src/serve/flight/index.ts';
import { rememberedAddresses } from './addresses.ts';
import { type CheckOptions, type CheckResult, check, type Target } from './check.ts';

const never: Addresses = () => new Promise(() => undefined);

async function portOf(server: Server, host = '127.0.0.1'): Promise<number> {
	await once(server.listen(0, host), 'listening');
	onTestFinished(() => void server.close());
	return (server.address() as AddressInfo).port;
}

async function urlOf(respond: RequestListener): Promise<string> {
	return `http://127.0.0.1:${await portOf(createServer(respond))}/`;
}

function checked(target: Target, options: Partial<CheckOptions> = {}): Promise<CheckResult> {
	const stop = new AbortController();
	onTestFinished(() => stop.abort());
	return check(target, { timeoutMs: 60_000, signal: stop.signal, addresses: rememberedAddresses(never), ...options });
}

describe('a response', () => {
	it.each<[string, RequestListener, unknown]>([
		['status 204', (_, response) => response.writeHead(204).end(), 'passed'],
		['an endless body', (_, response) => response.write('x'), 'passed'],
		['very large headers', (_, response) => response.setHeader('x', 'x'.repeat(50_000)).end(), 'passed'],
		['status 503', (_, response) => response.writeHead(503).end(), { failure: 'http-503', detail: 'HTTP status 503' }],
		['a closed connection', (_, response) => response.destroy(), { failure: 'error', detail: 'socket hang up' }],
	])('with %s is classified', async (_, respond, result) => {
		expect(await checked(await urlOf(respond))).toEqual(result);
	});

	it('times out if the service is frozen', async () => {
		expect(await checked(await urlOf(() => undefined), { timeoutMs: 20 })).toMatchObject({ failure: 'timeout' });
	});

	it('can depend on the headers that curl sends', async () => {
		let seen: unknown;
		const url = await urlOf(({ headers }, response) => {
			seen = headers;
			response.end();
		});
		await checked(url);
		expect(seen).toMatchObject({ 'user-agent': expect.stringMatching(/^longbow-mesh\/\d/), accept: '*/*' });
	});

	it.each<[string, unknown]>([
		['HTTP/1.1 200 OK\n\n', 'passed'],
		['HTTP/1.1 200 OK\n', 'passed'],
		['HTTP/1.0 200\nA b: c\n\nok', 'passed'],
		['HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 500 No\r\n\r\n', expect.objectContaining({ failure: 'http-500' })],
		['HTTP/1.1 503 Down\n', expect.objectContaining({ failure: 'http-503' })],
		['200 OK\n', expect.objectContaining({ failure: 'error' })],
	])('of a script that writes %j is classified', async (text, result) => {
		const port = await portOf(createTcpServer((socket) => socket.once('data', () => socket.end(text))));
		expect(await checked(`http://127.0.0.1:${port}/`)).toEqual(result);
	});
});

describe('a redirect', () => {
	it.each([301, 302, 303, 307, 308])('with status %i is followed on the same origin', async (status) => {
		const url = await urlOf(({ url, headers }, response) => {
			const location = { '/': 'a?b', '/a?b': `http://${headers.host}/down;session=1?c` }[url!];
			response.writeHead(location ? status : 503, location ? { location } : {}).end();
		});
		expect(await checked(url)).toEqual({
			failure: 'http-503',
			detail: 'HTTP status 503 after a redirect to /down;***',
		});
	});

	it.each(['/401', '/404', '/reset', '/', 'http://['])('to %s passes', async (location) => {
		const url = await urlOf(({ url }, response) => {
			if (url === '/reset') response.destroy();
			else response.writeHead(Number(url!.slice(1)) || 302, { location }).end();
		});
		expect(await checked(url)).toBe('passed');
	});

	it('to another origin passes without a request', async () => {
		const location = await urlOf((_, response) => response.writeHead(503).end());
		expect(await checked(await urlOf((_, response) => response.writeHead(302, { location }).end()))).toBe('passed');
	});
});

describe('a host name', () => {
	const healthy: RequestListener = (_, response) => response.end();

	it.each(['127.0.0.1', '::1'])('localhost reaches a service on %s without a lookup', async (address) => {
		const port = await portOf(createServer(healthy), address);
		expect(await checked(`http://LocalHost:${port}/`)).toBe('passed');
		expect(await checked({ host: 'localhost', port })).toBe('passed');
	});

	it('keeps its address while lookups hang or fail, and loses it when the name is gone', async () => {
		const target = { host: 'service.test', port: await portOf(createServer(healthy)) };
		let answer: Promise<LookupAddress[]> = Promise.resolve([{ address: '127.0.0.1', family: 4 }]);
		let lookups = 0;
		const addresses = rememberedAddresses(() => {
			lookups++;
			return answer;
		});
		const twice = async () => [await checked(target, { addresses }), await checked(target, { addresses })];
		expect(await twice()).toEqual(['passed', 'passed']);
		let fail!: (error: unknown) => void;
		answer = new Promise((_, reject) => (fail = reject));
		expect([await twice(), lookups]).toEqual([['passed', 'passed'], 3]);
		fail({ code: 'EAI_AGAIN' });
		expect(await twice()).toEqual(['passed', 'passed']);
		answer = Promise.reject(Object.assign(new Error('no such name'), { code: 'ENOTFOUND' }));
		expect((await twice())[1]).toEqual({ failure: 'error', detail: 'no such name' });
	});

	it('that was never resolved is named as the cause', async () => {
		const result = await checked('http://service.test/', { timeoutMs: 20 });
		expect(result).toEqual({ failure: 'error', detail: 'the lookup of service.test timed out' });
	});
});
