// The actions of the status API over HTTP: responses, errors and the viewer limit.

import { afterEach, expect, it } from 'vitest';
import { closeServers, serve } from '../../../test/support/http-server.ts';
import { until } from '../../../test/support/until.ts';
import type { HttpServerOptions } from './index.ts';
import { MAX_VIEWERS } from './live.ts';

afterEach(closeServers);

async function ask(action: string, body?: object, options: Partial<HttpServerOptions> = {}): Promise<Response> {
	const { address } = await serve(options);
	return fetch(urlOf(address, action, body));
}

function urlOf(address: string, action: string, body?: object): string {
	const question = body === undefined ? '' : `?${new URLSearchParams({ body: JSON.stringify(body) })}`;
	return `http://${address}/api/v1/actions/${action}${question}`;
}

it('responds with one line of JSON', async () => {
	const response = await ask('MeshRing', { key: 'user:1', count: 2 });
	const text = await response.text();
	expect([response.status, response.headers.get('content-type')]).toEqual([200, 'application/x-ndjson']);
	expect(text).toMatch(/^[^\n]+\n$/);
	expect(JSON.parse(text)).toMatchObject({ key: 'user:1', owners: ['a', 'b'] });
});

it('passes a MeshDoctor request to the node', async () => {
	const asked: unknown[] = [];
	const examine = async (request: object) => {
		asked.push(request);
		return { ok: true };
	};
	expect(await (await ask('MeshDoctor', { only: ['addr'] }, { examine })).json()).toEqual({ ok: true });
	expect(asked).toEqual([{ only: ['addr'] }]);
	const compareRings = async () => [];
	expect(await (await ask('MeshRing', { diff: true }, { compareRings })).json()).toMatchObject({ differing: [] });
	expect((await ask('MeshDoctor')).status).toBe(501);
});

it.each([
	['MeshWhy', { member: 'x' }, 404, 'NOT_FOUND', 'no member "x"'],
	['MeshWhy', { member: 'b', at: '2020-01-01T00:00:00Z' }, 404, 'OUT_OF_RANGE', 'nothing is recorded about "b" before'],
	['MeshWhy', undefined, 400, 'INVALID_ARGUMENT', 'body.member'],
	['MeshWho', undefined, 400, 'INVALID_ARGUMENT', 'unknown action "MeshWho"; known: MeshStatus'],
	['MeshLeave', undefined, 403, 'PERMISSION_DENIED', 'MeshLeave can make changes, and this service is read-only'],
	['MeshKeys', { op: 'list' }, 403, 'PERMISSION_DENIED', 'MeshKeys can make changes'],
])('%s with %o is rejected with status %i', async (action, body, status, code, error) => {
	const response = await ask(action, body);
	expect([response.status, await response.json()]).toEqual([status, { code, error: expect.stringContaining(error) }]);
});

it('runs no action for cross-site and HEAD requests', async () => {
	const examine = () => Promise.reject(new Error('was run'));
	const { address } = await serve({ examine });
	const url = urlOf(address, 'MeshDoctor');
	expect((await fetch(url, { method: 'HEAD' })).status).toBe(200);
	// `fetch` sets this header itself.
	const { get } = await import('node:http');
	const status = await new Promise((resolve) =>
		get(url, { headers: { 'sec-fetch-site': 'cross-site' } }, ({ statusCode }) => resolve(statusCode)),
	);
	expect(status).toBe(403);
});

it('limits concurrent streams, and frees a slot when a viewer disconnects', async () => {
	const { address } = await serve();
	const follow = (): Promise<Response> => fetch(urlOf(address, 'MeshLive'));
	// The responses stay in use until the end, because fetch closes the connection of one that is garbage-collected.
	const viewers = await Promise.all(Array.from({ length: MAX_VIEWERS }, follow));
	expect(viewers.map(({ status }) => status)).toEqual(Array(MAX_VIEWERS).fill(200));
	expect((await follow()).status).toBe(503);
	await viewers.pop()!.body!.cancel();
	await until('a slot is free', async () => (await follow()).status === 200);
	await Promise.all(viewers.map(({ body }) => body!.cancel()));
});
