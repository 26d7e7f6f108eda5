// Runs the samples of docs/observability.md with the real frameworks and clients, and that of the tracing channels.

import { AsyncLocalStorage } from 'node:async_hooks';
import { type ChannelListener, subscribe, unsubscribe } from 'node:diagnostics_channel';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createAdaptorServer } from '@hono/node-server';
import { Hono } from 'hono';
import { Registry } from 'prom-client';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import { metricsText, registerMetrics } from '../../src/exports/metrics.ts';
import { agree, at, start } from '../support/mesh.ts';
import { runSample } from '../support/samples.ts';
import { listen } from '../support/service-servers.ts';
import { hasPackages, testPackage } from '../support/test-packages.ts';

const SDK = '@opentelemetry/sdk-metrics';
const present = hasPackages('the samples of docs/observability.md', 'express', 'fastify', SDK);

it.runIf(present)('each server has the dashboard and the metrics under /mesh', async () => {
	const express = testPackage<() => RequestListener>('express')();
	const fastify = testPackage<() => { server: Server; ready(): Promise<unknown> }>('fastify')();
	const hono = new Hono();
	const servers = [
		createServer(express),
		fastify.server,
		createAdaptorServer({ fetch: hono.fetch, overrideGlobalObjects: false }) as Server,
	];
	await runSample('docs/observability.md', 'createHandler(mesh)', {
		mesh: await start('a'),
		createHandler,
		createServer: (listener: RequestListener) => servers.push(createServer(listener)),
		service: vi.fn(),
		express,
		fastify,
		hono,
	});
	await fastify.ready();
	expect(servers).toHaveLength(4);
	for (const server of servers) {
		onTestFinished(() => server.close().closeAllConnections());
		const origin = await listen(server);
		const page = await fetch(`${origin}/mesh`, { headers: { accept: 'text/html' } });
		expect([page.status, page.url]).toEqual([200, `${origin}/mesh/`]);
		expect(await (await fetch(`${origin}/mesh/metrics`)).text()).toContain('\ngossip_active_members 1\n');
	}
});

it.runIf(present)('a registry, a meter and the text get the metrics of the node', async () => {
	const { MeterProvider } = testPackage<{ MeterProvider: new () => object }>(SDK);
	const [mesh, register, metrics] = [await start('a'), new Registry(), new MeterProvider()];
	const scope = { mesh, register, metrics, metricsText, registerMetrics };
	const text = await runSample<string>('docs/observability.md', 'metricsText(mesh)', scope, 'text');
	for (const page of [text, await register.metrics()]) expect(page).toContain('\ngossip_active_members 1\n');
});

it('the tracing channels pass the id of a request on to the handler of another member', async () => {
	const subscribeInTest = (channel: string, listener: ChannelListener): void => {
		subscribe(channel, listener);
		onTestFinished(() => void unsubscribe(channel, listener));
	};
	const scope = { AsyncLocalStorage, subscribe: subscribeInTest };
	const id = await runSample<AsyncLocalStorage<string>>('docs/internals/tracing.md', 'request-id', scope, 'requestId');
	const a = await start('a');
	const b = await start('b', { seeds: [at(a)] });
	await agree([a, b], 'a b');
	b.handle('id', () => id.getStore() ?? 'none');
	expect((await id.run('r1', () => a.request('b', 'id', ''))).text()).toBe('r1');
});
