// Denied readers, and the forms of a request's target and host, over real connections on loopback.

import { once } from 'node:events';
import { type IncomingMessage, type RequestOptions, request } from 'node:http';
import { connect, createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { closeServers, serve } from '../../../test/support/http-server.ts';
import { start } from '../../../test/support/mesh.ts';
import { ROUTES } from './app.ts';
import { createHandler } from './handler.ts';

afterEach(closeServers);

async function ask(address: string, path: string, options: RequestOptions = {}): Promise<[number | undefined, string]> {
	const asking = request(`http://${address}`, { path, agent: false, ...options }).end();
	const [response] = (await once(asking, 'response')) as [IncomingMessage];
	return [response.statusCode, await text(response)];
}

describe('a denied reader', () => {
	const checkReader = (): string => 'ask the operator';

	it('gets only the metrics and the probes, and otherwise the message of the check', async () => {
		const { address } = await serve({ checkReader });
		const open = ['/metrics', '/healthz', '/readyz', '/health', '/ready', '/readyz?owner=true', 'http://a/metrics'];
		for (const path of open) expect([path, (await ask(address, path))[0]]).toEqual([path, 200]);
		const others = ['/', '/index.html', '/metrics/../api/v1/members', '/api/v1/members?/metrics'];
		for (const path of [...ROUTES.map((route) => route.path), ...others].filter((each) => !open.includes(each)))
			expect([path, ...(await ask(address, path))]).toEqual([
				path,
				403,
				'{"error":"ask the operator","code":"PERMISSION_DENIED"}',
			]);
	});

	it.each(['/', '/healthz', '*'])('gets an answer to OPTIONS %s', async (path) => {
		const { address } = await serve({ checkReader });
		expect((await ask(address, path, { method: 'OPTIONS' }))[0]).toBe(200);
	});
});

describe('by default', () => {
	const FOREIGN = { host: 'page.example.com:9090' };
	const BROWSER = { 'user-agent': 'Mozilla/5.0', 'accept-language': 'en' };

	it.each([
		['a browser at a public name', { ...FOREIGN, ...BROWSER }, 403],
		['a page that replaces both headers', { ...FOREIGN, 'user-agent': 'curl/8', 'accept-language': '' }, 403],
		['a browser without languages', { ...FOREIGN, 'user-agent': 'Mozilla/5.0' }, 403],
		['a browser at a name that begins like an address', { ...BROWSER, host: '127.0.0.1.example.com' }, 403],
		['a browser at localhost', { ...BROWSER, host: 'localhost:18080' }, 200],
		['a browser behind an HTTPS proxy', { ...FOREIGN, ...BROWSER, 'sec-fetch-site': 'same-origin' }, 200],
		['a script at a public name', FOREIGN, 200],
		['the fetch of Node.js', { ...FOREIGN, 'accept-language': '*', 'sec-fetch-mode': 'cors' }, 200],
	])('%s with headers %o gets %i', async (_, headers, status) => {
		expect((await ask((await serve()).address, '/api/v1/members', { headers }))[0]).toBe(status);
	});
});

describe('an IPv6 address in Host', () => {
	it.each([
		['[::1]', 200],
		['[0:0:0:0:0:0:0:1]:9090', 200],
		['[FD00:0000:0000:0000:0000:0000:0000:000A]', 200],
		['[::ffff:10.0.0.1]:9090', 200],
		['[fe80::1%eth0]:9090', 200],
		['[fe80::1%25eth0.7]', 200],
		['[1::2::3]:9090', 400],
		['[0:0:0:0:0:0:0:1]@shop.example.com', 400],
		['[0:0:0:0:0:0:0:1].example.com', 400],
	])('written as %s gets %i', async (host, status) => {
		const { address } = await serve({ examine: async () => ({ schema: 1 }) });
		for (const path of ['/healthz', '/api/v1/ring', '/api/v1/doctor'])
			expect([path, (await ask(address, path, { headers: { host } }))[0]]).toEqual([path, status]);
	});

	it('can have its long form in the authority of HTTP/2', async () => {
		const server = createServer(createHandler(await start('a')) as unknown as () => void).listen(0, '127.0.0.1');
		await once(server, 'listening');
		const session = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
		onTestFinished(() => {
			session.destroy();
			server.close();
		});
		expect(await text(session.request({ ':path': '/healthz', ':authority': '[0:0:0:0:0:0:0:1]:80' }))).toBe('ok\n');
	});
});
