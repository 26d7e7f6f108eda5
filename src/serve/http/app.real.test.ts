// The HTTP routes that browsers use: dashboard files, the live stream and the doctor.

import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, describe, expect, it } from 'vitest';
import { closeServers, serve } from '../../../test/support/http-server.ts';
import { until } from '../../../test/support/until.ts';
import { MeshError } from '../../mesh/index.ts';
import { MAX_VIEWERS } from './live.ts';

const directorys: string[] = [];
afterEach(async () => {
	await closeServers();
	for (const directory of directorys.splice(0)) await rm(directory, { recursive: true });
});

const PAGE = '<!doctype html><title>longbow-mesh</title>';
const SCRIPT = `console.log(${JSON.stringify('x'.repeat(2_000))})`;

async function built(): Promise<string> {
	const directory = await mkdtemp(join(tmpdir(), 'longbow-dashboard-'));
	directorys.push(directory);
	await writeFile(join(directory, 'index.html'), PAGE);
	await writeFile(join(directory, 'app-AbCd_123.js'), SCRIPT);
	await writeFile(join(directory, 'app-AbCd_123.js.gz'), gzipSync(SCRIPT));
	await writeFile(join(directory, 'secret.pem'), 'not for the web');
	return directory;
}

/** A request without `fetch`, which sets Accept-Encoding and decompresses by itself. */
async function raw(
	url: string,
	headers: Record<string, string>,
): Promise<{ status: number; headers: NodeJS.Dict<string | string[]>; body: Buffer }> {
	const [response] = await once(request(url, { headers, agent: false }).end(), 'response');
	const chunks: Buffer[] = [];
	for await (const chunk of response) chunks.push(chunk);
	return { status: response.statusCode, headers: response.headers, body: Buffer.concat(chunks) };
}

describe('the dashboard', () => {
	it('serves HTML to browsers and plain text to other clients', async () => {
		const { address } = await serve({ dashboard: await built() });
		const page = await raw(`http://${address}/`, { accept: 'text/html,application/xhtml+xml' });
		expect([page.status, page.headers['content-type'], page.body.toString()]).toEqual([
			200,
			'text/html; charset=utf-8',
			PAGE,
		]);
		expect(page.headers['content-security-policy']).toMatch(/^default-src 'self';/);
		expect(page.headers['cache-control']).toBe('no-cache');
		expect(page.headers.vary).toContain('Accept');
		expect((await raw(`http://${address}/`, { accept: '*/*' })).body.toString()).toMatch(/^longbow-mesh node b\n/);
		const again = await raw(`http://${address}/`, { accept: 'text/html', 'if-none-match': String(page.headers.etag) });
		expect([again.status, again.body.length]).toEqual([304, 0]);
		// nginx makes the ETag weak when it compresses a response.
		const weak = await raw(`http://${address}/`, {
			accept: 'text/html',
			'if-none-match': `"x", W/${page.headers.etag}`,
		});
		expect(weak.status).toBe(304);
	});

	it('serves hashed files as immutable, with gzip if the client accepts it', async () => {
		const { address } = await serve({ dashboard: await built() });
		const url = `http://${address}/app-AbCd_123.js`;
		const plain = await raw(url, {});
		expect(plain.headers['cache-control']).toBe('public, max-age=31536000, immutable');
		expect(plain.headers['content-type']).toBe('text/javascript; charset=utf-8');
		expect(plain.body.toString()).toBe(SCRIPT);
		const small = await raw(url, { 'accept-encoding': 'deflate, gzip;q=0.8' });
		expect(small.headers['content-encoding']).toBe('gzip');
		expect(gunzipSync(small.body).toString()).toBe(SCRIPT);
		expect((await raw(url, { 'accept-encoding': 'gzip;q=0, br' })).headers['content-encoding']).toBeUndefined();
	});

	it.each(['/secret.pem', '/app-AbCd_123.js.gz', '/../secret.pem', '/%2e%2e/%2e%2e/etc/passwd', '//etc/passwd'])(
		'does not serve %s',
		async (path) => {
			const { address } = await serve({ dashboard: await built() });
			const socket = connect(Number(address.split(':')[1]), '127.0.0.1');
			socket.write(`GET ${path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`);
			let text = '';
			for await (const chunk of socket) text += chunk;
			expect(text).toMatch(/^HTTP\/1\.1 40[04] /);
			expect(text).not.toMatch(/not for the web|root:/);
		},
	);

	it('reports that the dashboard has not been built', async () => {
		const { address } = await serve({ dashboard: join(tmpdir(), 'longbow-nothing-here') });
		const { body } = await raw(`http://${address}/`, { accept: 'text/html' });
		expect(body.toString()).toMatch(/^The dashboard has not been built; run npm run build\./);
	});
});

describe('the live stream', () => {
	it('sends server-sent events, frees the slot of a disconnected viewer, and ends on close', async () => {
		const server = await serve();
		const url = `http://${server.address}/api/v1/live`;
		const first = await fetch(url);
		expect(first.headers.get('content-type')).toBe('text/event-stream; charset=utf-8');
		expect(first.headers.get('cache-control')).toBe('no-store, no-transform');
		expect((await fetch(url, { method: 'HEAD' })).status).toBe(200);
		expect(server.live.viewers).toBe(1);
		await first.body!.cancel();
		await until('the viewer is gone', () => server.live.viewers === 0);
		const second = await fetch(url);
		const closed = server.close();
		const text = await second.text();
		await closed;
		expect(text).toMatch(/^retry: 2000\n\nevent: snapshot\nid: 0\.1\.-1\.[0-9a-z]+\ndata: \{/);
	});

	it('rejects a 17th viewer with 503', async () => {
		const { address } = await serve();
		const url = `http://${address}/api/v1/live`;
		const viewers = await Promise.all(Array.from({ length: MAX_VIEWERS }, () => fetch(url)));
		const refused = await fetch(url);
		expect([refused.status, refused.headers.get('retry-after'), await refused.json()]).toEqual([
			503,
			'10',
			{
				error: 'this node already has 16 viewers, which is the maximum; close one, or open another node',
			},
		]);
		// A response that is not used again can be garbage-collected, which frees its slot.
		await Promise.all(viewers.map(({ body }) => body!.cancel()));
	});
});

describe('the doctor', () => {
	it('runs the requested checks, one request at a time', async () => {
		const asked: unknown[] = [];
		let finish: ((report: object) => void) | undefined;
		const examine = (what: unknown): Promise<object> => {
			asked.push(what);
			return new Promise((resolve) => (finish = resolve));
		};
		const { address } = await serve({ examine });
		const url = `http://${address}/api/v1/doctor?only=addr,dns&peer=a`;
		const visit = fetch(url);
		await until('the doctor has started', () => finish !== undefined);
		const second = await fetch(url);
		expect([second.status, await second.json()]).toEqual([
			503,
			{ error: 'the doctor is busy; try again in a few seconds' },
		]);
		finish?.({ schema: 1, ok: true });
		expect(await (await visit).json()).toEqual({ schema: 1, ok: true });
		expect(asked).toEqual([{ only: ['addr', 'dns'], peer: 'a' }]);
	});

	it('returns errors for an invalid request, a busy doctor and a node without one', async () => {
		const wrong = await serve({ examine: () => Promise.reject(new RangeError('only: no check "x"')) });
		const answer = await fetch(`http://${wrong.address}/api/v1/doctor?only=x`);
		expect([answer.status, await answer.json()]).toEqual([400, { error: 'only: no check "x"' }]);
		const busy = await serve({ examine: () => Promise.reject(new MeshError('MESH_BUSY', 'busy')) });
		expect((await fetch(`http://${busy.address}/api/v1/doctor`)).status).toBe(503);
		expect((await fetch(`http://${(await serve()).address}/api/v1/doctor`)).status).toBe(404);
	});

	it('does not run for cross-site and HEAD requests', async () => {
		const examine = (): Promise<object> => Promise.reject(new Error('was sent'));
		const { address } = await serve({ examine });
		const url = `http://${address}/api/v1/doctor`;
		expect((await raw(url, { 'sec-fetch-site': 'cross-site' })).status).toBe(403);
		expect((await fetch(url, { method: 'HEAD' })).status).toBe(200);
	});

	const BROWSER = { 'user-agent': 'Mozilla/5.0' };
	const OURS = { ...BROWSER, 'x-longbow-mesh': '1' };
	it.each([
		['a script', {}, 200],
		['a script that uses the name of a host', { host: 'longbow-0:9090' }, 200],
		['the dashboard on plain HTTP', { ...OURS, host: '10.0.0.1:9090' }, 200],
		['the dashboard behind HTTPS', { ...OURS, host: 'mesh.example.com', 'sec-fetch-site': 'same-origin' }, 200],
		['an image in a page of another site', { ...BROWSER, host: '10.0.0.1:9090' }, 403],
		['a page whose name was pointed to this node', { ...OURS, host: 'rebound.example.com:9090' }, 403],
		['a page of another service on this host', { ...BROWSER, 'sec-fetch-site': 'same-site' }, 403],
	])('responds to %s with headers %o with status %i', async (_who, headers, status) => {
		const { address } = await serve({ examine: async () => ({ schema: 1 }) });
		for (const path of ['doctor', 'actions/MeshDoctor', 'actions/MeshStatus'])
			expect([path, (await raw(`http://${address}/api/v1/${path}`, headers)).status]).toEqual([path, status]);
	});
});

describe('docs/reference.md', () => {
	it('lists every route', async () => {
		const page = await readFile(new URL('../../../docs/reference.md', import.meta.url), 'utf8');
		const told = [...page.matchAll(/^\| `(\/[^`]*)` \|/gm)].map(([, path]) => path);
		const { paths } = (await (await fetch(`http://${(await serve()).address}/nothing`)).json()) as { paths: string[] };
		expect(['/', ...told]).toEqual(paths);
	});
});
