// Requests to the API server: line splitting, size limits and timeouts.

import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { KubernetesApi } from './kubernetes-api.ts';
import { bodyText, lines, respond } from './kubernetes-http.ts';

const servers: Server[] = [];

afterEach(() => {
	for (const server of servers.splice(0)) {
		server.close();
		server.closeAllConnections();
	}
});

async function serve(listener: RequestListener): Promise<URL> {
	const server = createServer(listener).listen(0, '127.0.0.1');
	servers.push(server);
	await once(server, 'listening');
	return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
}

async function read(chunks: readonly Uint8Array[], bytesMax = 100): Promise<string[]> {
	const found: string[] = [];
	const body = (async function* () {
		yield* chunks;
	})();
	for await (const line of lines(body, bytesMax)) found.push(line);
	return found;
}

describe('lines', () => {
	it('yields the same lines for any chunking, and drops an incomplete last line', async () => {
		const bytes = new TextEncoder().encode('{"a":"ä€𝄞"}\n\n{"b":2}\n{"cut off":');
		const cuts = [...bytes.keys()];
		for (const cut of cuts) {
			expect(await read([bytes.subarray(0, cut), bytes.subarray(cut)])).toEqual(['{"a":"ä€𝄞"}', '{"b":2}']);
		}
		expect(await read(cuts.map((i) => bytes.subarray(i, i + 1)))).toEqual(['{"a":"ä€𝄞"}', '{"b":2}']);
	});

	it('throws when a line exceeds the limit', async () => {
		await expect(read([new Uint8Array(101).fill(97)])).rejects.toThrow('longer than 100 bytes');
	});
});

describe('a request', () => {
	it('resolves with a response of any status', async () => {
		const url = await serve((_, response) => response.writeHead(403).end('no'));
		const response = await respond(url, {}, 5_000);
		expect([response.statusCode, await bodyText(response, 10)]).toEqual([403, 'no']);
	});

	it('rejects an oversized body', async () => {
		const url = await serve((_, response) => response.end('x'.repeat(1_000)));
		await expect(bodyText(await respond(url, {}, 5_000), 999)).rejects.toThrow('longer than 999 bytes');
	});

	it('fails with ETIMEDOUT when the body does not end in time', async () => {
		const url = await serve((_, response) => response.writeHead(200).write('begun'));
		const response = await respond(url, {}, 50);
		await expect(bodyText(response, 10)).rejects.toMatchObject({
			code: 'ETIMEDOUT',
			message: 'no answer within 0.05 s',
		});
	});

	it('can be aborted before and during the response', async () => {
		const silent = await serve(() => undefined);
		await expect(respond(silent, { signal: AbortSignal.timeout(50) }, 5_000)).rejects.toThrow(/abort/);
		const endless = await serve((_, response) => response.writeHead(200).write('begun'));
		const abort = new AbortController();
		const body = bodyText(await respond(endless, { signal: abort.signal }, 5_000), 10);
		abort.abort();
		await expect(body).rejects.toThrow(/abort/);
	});
});

it('a list keeps only the used fields of the pods of each page', async () => {
	const unused = { value: 'x'.repeat(10_000) };
	const url = await serve((request, response) => {
		const isLast = request.url?.includes('continue=');
		const pod = {
			metadata: { uid: isLast ? 'b' : 'a', annotations: unused },
			spec: { containers: [{ env: [unused] }] },
			status: { conditions: [unused] },
		};
		response.end(JSON.stringify({ metadata: { resourceVersion: '1', continue: isLast ? '' : 'b' }, items: [pod] }));
	});
	const api = new KubernetesApi({ server: url.origin, namespace: undefined, applyTo: async () => {} });
	const { pods } = await api.list('shop', 'app=shop', new AbortController().signal);
	expect(pods.map(({ metadata }) => metadata?.uid)).toEqual(['a', 'b']);
	expect(JSON.stringify(pods).length).toBeLessThan(1_000);
});
