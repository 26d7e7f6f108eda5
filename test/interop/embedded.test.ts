// The HTTP handler of an embedded node, mounted under a path of the service's own server.

import type { Server } from 'node:http';
import { AggregatorRegistry, Registry } from 'prom-client';
import { afterEach, describe, expect, it } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import { registerMetrics } from '../../src/exports/metrics.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { agree, at, start } from '../support/mesh.ts';
import { startPrometheus } from '../support/prometheus.ts';
import { listen, PATH, SERVERS } from '../support/service-servers.ts';
import { hasPackages } from '../support/test-packages.ts';
import { hasTools } from '../support/tools.ts';
import { until } from '../support/until.ts';

const names = Object.keys(SERVERS) as (keyof typeof SERVERS)[];
const present = hasPackages('longbow-mesh/http in Express and Fastify', 'express', 'fastify');

let server: Server | undefined;
afterEach(() => {
	server?.closeAllConnections();
	server?.close();
});

async function pair(): Promise<Mesh> {
	const mesh = await start('a');
	await agree([mesh, await start('b', { seeds: [at(mesh)] })], 'a b');
	return mesh;
}

describe.each(names.filter((name) => present || name === 'node:http' || name === 'hono'))('in %s', (name) => {
	it("serves the agent's routes alongside those of the service", async () => {
		const mesh = await pair();
		server = await SERVERS[name](createHandler(mesh));
		const origin = await listen(server);
		const get = (path: string) => fetch(`${origin}${PATH}${path}`);
		expect(await (await fetch(origin)).text()).toBe('mine');
		expect(await (await get('/metrics')).text()).toContain('\ngossip_active_members 2\n');
		expect(await (await get('/healthz')).text()).toBe('ok\n');
		await until('the node is ready', async () => (await get('/readyz')).status === 200);
		expect(await (await get('/api/v1/members')).json()).toMatchObject({ self: 'a', count: 2 });
		expect(await (await get('/')).text()).toContain('/api/v1/why');
		const identity = await get('/api/v1/actions/MeshIdentity');
		expect(JSON.parse(await identity.text())).toMatchObject({ ID: 'a' });
		const unknown = await get('/nothing');
		expect([unknown.status, await unknown.json()]).toMatchObject([404, { paths: expect.any(Array) }]);
		const change = await fetch(`${origin}${PATH}/metrics`, { method: 'POST', body: 'x' });
		expect(change.status).toBe(405);
	});

	it('serves the dashboard and its assets', async () => {
		server = await SERVERS[name](createHandler(await start('a')));
		const origin = await listen(server);
		const page = await fetch(`${origin}${PATH}`, { headers: { accept: 'text/html' } });
		expect([page.status, page.url]).toEqual([200, `${origin}${PATH}/`]);
		const links = [...(await page.text()).matchAll(/(?:src|href)="(\.\/[^"]+)"/g)].map(([, link]) => link!);
		expect(links.length).toBeGreaterThan(3);
		for (const link of links) expect([link, (await fetch(new URL(link, page.url))).status]).toEqual([link, 200]);
	});

	it('reports readiness with and without a trailing slash', async () => {
		const mesh = await pair();
		server = await SERVERS[name](createHandler(mesh));
		const origin = await listen(server);
		const statuses = () =>
			Promise.all(
				['readyz', 'readyz/', 'ready/'].map(async (path) => (await fetch(`${origin}${PATH}/${path}`)).status),
			);
		await mesh.ready();
		expect(await statuses()).toEqual([200, 200, 200]);
		await mesh.leave();
		expect(await statuses()).toEqual([503, 503, 503]);
	});

	it.each(['live', 'actions/MeshLive'])('prevents middleware from compressing the stream %s', async (path) => {
		server = await SERVERS[name](createHandler(await start('a')));
		const { headers, body } = await fetch(`${await listen(server)}${PATH}/api/v1/${path}`);
		await body?.cancel();
		expect(headers.get('cache-control')).toBe('no-store, no-transform');
	});

	it.each([
		['after the node has left', true],
		['while the node runs', false],
	])('ends its streams and their connections, so that the server can close %s', async (_, leaves) => {
		const mesh = await start('a');
		server = await SERVERS[name](createHandler(mesh));
		server.keepAliveTimeout = 600_000;
		const origin = await listen(server);
		const streams = ['live', 'actions/MeshLive', 'actions/MeshEvents?body={"follow":true}'].map(async (path) => {
			const { body, headers } = await fetch(`${origin}${PATH}/api/v1/${path}`);
			expect(headers.get('connection')).toBe('close');
			return body!.getReader();
		});
		const readers = await Promise.all(streams);
		for (const reader of readers) expect((await reader.read()).done).toBe(false);
		if (leaves) await mesh.leave();
		const closed = new Promise((resolve) => server?.close(resolve));
		for (const reader of readers) while (!(await reader.read()).done);
		expect(await closed).toBeUndefined();
		server = undefined;
	});
});

it("prom-client's cluster aggregator counts each member once and adds up counters", async () => {
	const seed = await start('a');
	const meshes = [seed, ...(await Promise.all(['b', 'c', 'd'].map((name) => start(name, { seeds: [at(seed)] }))))];
	await agree(meshes, 'a b c d');
	await expect.poll(() => meshes.every(({ status }) => status.counters.probes > 0), { timeout: 15_000 }).toBe(true);
	const probes = meshes.reduce((sum, { status }) => sum + status.counters.probes, 0);
	const workers = meshes.map((mesh) => {
		const registry = new Registry();
		registerMetrics(mesh, registry);
		return registry.getMetricsAsJSON();
	});
	const page = await AggregatorRegistry.aggregate(await Promise.all(workers)).metrics();
	for (const line of ['gossip_active_members 4', 'gossip_ring_owners 4', `gossip_probes_total ${probes}`])
		expect(page).toContain(`\n${line}\n`);
});

it.runIf(hasTools('the metrics of a node inside a service', 'prometheus'))(
	'a real Prometheus scrapes an embedded node',
	async () => {
		server = await SERVERS['node:http'](createHandler(await pair()));
		const target = new URL(await listen(server)).host;
		const prometheus = await startPrometheus([target], `${PATH}/metrics`);
		try {
			// Prometheus starts scraping 5 s after its start.
			const pollOptions = { timeout: 25_000, interval: 250 };
			await expect.poll(() => prometheus.query('gossip_active_members'), pollOptions).toEqual({ [target]: 2 });
			expect(await prometheus.query('up')).toEqual({ [target]: 1 });
		} finally {
			await prometheus.end();
		}
	},
);

it('the doctor of an embedded node skips agent-only checks', async () => {
	server = await SERVERS['node:http'](createHandler(await pair()));
	const report = await (await fetch(`${await listen(server)}${PATH}/api/v1/doctor`)).json();
	const results = Object.fromEntries(
		(report as { checks: { id: string; result: string }[] }).checks.map(({ id, result }) => [id, result]),
	);
	expect(results).toMatchObject({ config: 'skip', ports: 'skip', 'udp-out': 'pass', 'udp-in': 'pass', tcp: 'pass' });
	expect(Object.values(results)).not.toContain('fail');
});

it('shows the advice of the doctor as options', async () => {
	const response = await createHandler(await start('a')).fetch(
		new Request('http://127.0.0.1/api/v1/doctor?only=discovery'),
	);
	expect(await response.text()).toContain("createMesh({ seeds: ['<host>:7946'] })");
});

it('advice for an embedded node names createMesh options instead of environment variables', async () => {
	const first = await start('a');
	const second = await start('a', { seeds: [at(first)] });
	await until('a node is displaced', () =>
		[first, second].some(({ readiness }) => /name/.test(readiness.reasons.join())),
	);
	const lost = [first, second].find(({ readiness }) => !readiness.ready)!;
	server = await SERVERS['node:http'](createHandler(lost));
	const api = `${await listen(server)}${PATH}/api/v1`;
	for (const path of ['why?member=a', 'actions/MeshWhy?body={"member":"a"}']) {
		const document = await (await fetch(`${api}/${path}`)).json();
		expect(document).toMatchObject({ likely: { code: 'self-name-lost' }, next: [{ command: 'createMesh({ name })' }] });
	}
});
