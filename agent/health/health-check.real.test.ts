// The health check against real services: weight, thresholds, tag changes, and what other members report.

import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMetrics } from '../../src/serve/metrics/metrics.ts';
import { changeableTags, userTags, whyDocument } from '../../src/status/index.ts';
import { encodeTags } from '../../src/wire/index.ts';
import { agree, at, start } from '../../test/support/mesh.ts';
import { until } from '../../test/support/until.ts';
import { type AgentConfig, loadConfig } from '../config/index.ts';
import { AnnouncedTags, failureOf } from './announced-tags.ts';
import { HealthCheck, initialWeight, resolveEarly } from './health-check.ts';

async function service(respond: (response: ServerResponse) => void) {
	const server = createServer((_, response) => respond(response)).listen(0, '127.0.0.1');
	await once(server, 'listening');
	const { port } = server.address() as AddressInfo;
	const stop = (): void => server.close().closeAllConnections();
	onTestFinished(stop);
	const restart = (): void => void server.listen(port, '127.0.0.1');
	return { http: `http://127.0.0.1:${port}/`, tcp: { host: '127.0.0.1', port }, stop, restart };
}

async function sidecar(settings: Partial<AgentConfig['healthCheck']>) {
	const { config } = loadConfig({ env: {}, hostName: 'a' });
	const healthCheck = { ...config.healthCheck, interval: 10, timeout: 60_000, ...settings };
	const mesh = await start('a', { weight: initialWeight({ ...config, healthCheck }) });
	const tags = new AnnouncedTags(mesh, 1);
	const health = new HealthCheck(healthCheck, tags, { write: () => undefined }, resolveEarly(healthCheck));
	onTestFinished(() => health.stop());
	return { mesh, tags, health, healthCheck };
}

describe('an agent with a health check', () => {
	it('starts with weight 0, and changes it only after consecutive results', async () => {
		const statuses = [200, 500, 200, 200, 500, 500, 200, 500, 503, 500, 200, 200];
		const weights: string[] = [];
		const { http } = await service((response) => {
			weights.push(mesh.self.tags.w ?? '1');
			response.writeHead(statuses.shift() ?? 200).end();
		});
		const { mesh } = await sidecar({ http, successThreshold: 2 });
		await until('all checks', () => weights.length >= 13);
		expect(weights.slice(0, 13).join('')).toBe('0000111111001');
	});

	it('leaves the ring of its peers while its service is down, and reports why', async () => {
		const { tcp, stop, restart } = await service(() => undefined);
		const { mesh, tags } = await sidecar({ tcp });
		const b = await start('b', { seeds: [at(mesh)], weight: 0 });
		await agree([mesh, b], 'a b');
		await until('the first success', () => b.ring.owner('key') === 'a');
		stop();
		await until('the failure', () => b.ring.owner('key') === undefined);
		for (const { status } of [mesh, b])
			expect(whyDocument(status, 'a')?.likely.text).toContain('check of its service fails (connection refused)');
		const metrics = createMetrics(mesh.status, { checkFailure: () => failureOf(tags.state) });
		expect(metrics.page()).toContain('gossip_health_check_failing{reason="refused"} 1');
		restart();
		await until('the recovery', () => b.ring.owner('key') === 'a');
		expect(changeableTags(mesh.self)).toEqual({});
	});

	it('keeps its state when the check changes, and regains its weight when it is removed', async () => {
		const [good, bad] = [await service((each) => each.end()), await service((each) => each.writeHead(500).end())];
		const { mesh, tags, health, healthCheck } = await sidecar({ http: good.http });
		await until('the first success', () => tags.state === 'passing');
		health.configure({ ...healthCheck, http: bad.http });
		expect(tags.state).toBe('passing');
		await until('the failure', () => tags.state === 'http-500');
		health.configure({ ...healthCheck, http: undefined });
		await until('the weight', () => mesh.self.tags.w === undefined);
	});
});

describe('tags that change while the check fails', () => {
	async function failing() {
		const mesh = await start('a');
		const tags = new AnnouncedTags(mesh, 1);
		await tags.setState('refused');
		return { mesh, tags };
	}

	it.each(['0', '3'])('take effect at once, but weight %s only after the recovery', async (w) => {
		const { mesh, tags } = await failing();
		await tags.set({ ...userTags(mesh.self), w });
		await tags.set({ ...userTags(mesh.self), role: 'db' });
		await expect(tags.set({ w: 'many' })).rejects.toThrow(RangeError);
		expect(changeableTags(mesh.self)).toEqual({ role: 'db', w: '0', 'health-check': 'refused' });
		await tags.setState('passing');
		expect(changeableTags(mesh.self)).toEqual({ role: 'db', w });
	});

	it('are rejected while the node leaves', async () => {
		const { mesh, tags } = await failing();
		const left = mesh.leave();
		await expect(tags.set({ role: 'db' })).rejects.toMatchObject({ code: 'MESH_STOPPED' });
		await left;
	});

	it('may have the name health-check', async () => {
		const { mesh, tags } = await failing();
		await tags.set({ 'health-check': '/ping' });
		await tags.set(userTags(mesh.self));
		await tags.setState('passing');
		expect(changeableTags(mesh.self)).toEqual({ 'health-check': '/ping' });
	});

	it('may displace the reason, but never the weight', async () => {
		const { mesh, tags } = await failing();
		const used = encodeTags({ lb: mesh.self.tags.lb!, w: '0', big: 'x'.repeat(300) }).length;
		const big = 'x'.repeat(300 + 512 - used);
		await tags.set({ big });
		expect(changeableTags(mesh.self)).toEqual({ big, w: '0' });
		await tags.setState('passing');
		await expect(tags.set({ big: `${big}x` })).rejects.toMatchObject({ code: 'MESH_TAGS_TOO_LARGE' });
	});
});
