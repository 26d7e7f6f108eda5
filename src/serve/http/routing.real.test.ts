// Routing over HTTP and Flight, compared with the library on the same node.

import { afterEach, expect, it } from 'vitest';
import { callFlight, closeAll, serveFlight } from '../../../test/support/flight-server.ts';
import { agree, start } from '../../../test/support/mesh.ts';
import { until } from '../../../test/support/until.ts';
import type { Mesh } from '../../mesh/index.ts';
import type { RoutesDocument } from '../actions/routes.ts';
import { createHandler } from './handler.ts';

afterEach(closeAll);

async function clientsOf(mesh: Mesh) {
	const server = await serveFlight({ source: mesh.status, ready: () => mesh.readiness });
	const handler = createHandler(mesh);
	return {
		flight: (action: string, body: object) => callFlight(server, action, body),
		async http(path: string) {
			const response = await handler.fetch(new Request(`http://localhost/api/v1/${path}`));
			return { status: response.status, ...((await response.json()) as object) };
		},
	};
}

const ids = (document: unknown): string[][] =>
	(document as RoutesDocument).routes.map(({ members }) => members.map(({ ID }) => ID));

it('returns the members that the library returns, also while one is suspect', async () => {
	const options = { streams: false, suspicionTimeoutMs: 60_000 };
	const api = await start('api', options);
	const seeds = [`127.0.0.1:${api.address.port}`];
	const stores = await Promise.all(
		['a1', 'a2', 'b1', 'b2'].map((name) => start(name, { ...options, seeds, tags: { role: 'store', zone: name[0]! } })),
	);
	await agree([api, ...stores], 'a1 a2 api b1 b2');
	await stores[0]!.close();
	await until('a1 is suspect', () => api.member('a1')?.state === 'suspect');
	const { http, flight } = await clientsOf(api);
	const keys = ['', 'zoë & +%', -1, 1, 2, 3, 4, 42];
	const body = { count: 2, tags: { role: 'store' }, spread: 'zone' };
	const query = `count=2&tag=role=store&spread=zone&${keys.map((key) => `key=${encodeURIComponent(key)}`).join('&')}`;
	const group = api.group(body.tags, { spread: 'zone' });
	const expected = (method: 'route' | 'replicas') => keys.map((key) => group[method](key, 2).map(({ name }) => name));
	expect(expected('route')).not.toEqual(expected('replicas'));
	expect(ids(await http(`route?${query}`))).toEqual(expected('route'));
	expect(ids(await http(`replicas?${query}`))).toEqual(expected('replicas'));
	expect(ids(await flight('MeshRoute', { ...body, keys }))).toEqual(expected('route'));
	expect(ids(await flight('MeshReplicas', { ...body, keys }))).toEqual(expected('replicas'));
	expect(ids(await flight('MeshRoute', { key: 42 }))).toEqual([[api.route(42)[0].name]]);
	expect(ids(await http('route?key=a&tag=role=none'))).toEqual([[]]);
	const ring = { size: 4, owners: group.ring.owners('user:42', 2) };
	expect(await flight('MeshRing', { ...body, key: 'user:42' })).toMatchObject(ring);
	expect(await http('ring?key=user:42&count=2&tag=role=store&spread=zone')).toMatchObject(ring);
});

it('does not route before the node is ready, and warns while it is alone', async () => {
	// Without TCP, the seed stays silent instead of rejecting the node.
	const seed = await start('seed', { label: 'another cluster', streams: false });
	const mesh = await start('a', { seeds: [`127.0.0.1:${seed.address.port}`] });
	const { http, flight } = await clientsOf(mesh);
	expect(await http('route?key=k')).toMatchObject({
		status: 503,
		error: expect.stringMatching(/^this node is not ready: \w/),
	});
	await expect(flight('MeshReplicas', { key: 'k', count: 3 })).rejects.toMatchObject({ code: 'FAILED_PRECONDITION' });
	await mesh.ready();
	expect(await http('route?key=k')).toMatchObject({ status: 200, warning: expect.any(String) });
});

it('rejects invalid requests', async () => {
	const { http, flight } = await clientsOf(await start('a'));
	for (const [path, error] of [
		['route', 'key: required'],
		['route?key=k&tags=role=store', '"tags" is unknown'],
		['route?key=%ff', 'not percent-encoded UTF-8'],
		['route?key=k&count=0', 'count: 0 is not a whole number from 1 to 256'],
		['route?key=k&count=1&count=2', 'count: can be given only once'],
		['route?key=k&tag=a=1&tag=a=2', '"a" is given twice'],
		['replicas?key=k', 'count: required'],
		['ring?tag=role', '"role" is not a tag and its value'],
		['ring?spread=', 'spread: "" is not a text'],
	] as const) {
		expect(await http(path)).toMatchObject({ status: 400, error: expect.stringContaining(error) });
	}
	for (const [body, error] of [
		[{}, 'either key or keys'],
		[{ key: 'a', keys: ['b'] }, 'either key or keys'],
		[{ keys: 'a' }, 'body.keys: "a" is not a list'],
		[{ keys: ['a', null] }, 'body.keys[1]: null is not'],
		[{ key: 2 ** 60 }, 'send it as a text'],
		[{ keys: Array(1_001).fill(1), count: 3 }, 'split the batch'],
	] as const) {
		await expect(flight('MeshRoute', body)).rejects.toThrow(error);
	}
});
