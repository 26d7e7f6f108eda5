// Every query of the Grafana dashboard in a real Prometheus, which scrapes four meshes of library nodes.

import { createServer } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import { createCounters } from '../../src/exports/rate-limit.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { BOARD, boardExpressions } from '../support/grafana.ts';
import { agree, at, start } from '../support/mesh.ts';
import { startPrometheus, type Target } from '../support/prometheus.ts';
import { listen } from '../support/service-servers.ts';
import { hasTools } from '../support/tools.ts';

const SERVICE = { job: 'chat', namespace: 'production', cluster: 'east' };
const SAME_JOB = { ...SERVICE, namespace: 'staging' };
const SAME_NAMESPACE = { ...SERVICE, cluster: 'west' };
const NO_NAMESPACE = { job: 'billing', namespace: '', cluster: '' };
// Prometheus starts scraping 5 s after its start, and rates need two scrapes.
const SCRAPED = { timeout: 40_000, interval: 500 };

async function target(mesh: Mesh, labels: Record<string, string>): Promise<Target> {
	const server = createServer(createHandler(mesh));
	onTestFinished(() => void server.close());
	return { address: new URL(await listen(server)).host, labels };
}

/** Two nodes that use every feature. */
async function startService(): Promise<Mesh[]> {
	const first = await start('a');
	const meshes = [first, await start('b', { seeds: [at(first)] })];
	await agree(meshes, 'a b');
	for (const mesh of meshes) {
		mesh.subscribe('evict', () => undefined);
		mesh.schedule('report', 1_000, () => undefined);
		mesh.registry<string>('online').add('lobby', mesh.name);
		await createCounters(mesh, 'api').add('user', 1, 60_000);
	}
	await first.publish('evict', 'key');
	return meshes;
}

it.runIf(hasTools('the queries of the Grafana dashboard', 'prometheus'))(
	'the Grafana dashboard has data for a service, shows no NaN, and keeps meshes apart',
	async () => {
		const prometheus = await startPrometheus([
			...(await Promise.all((await startService()).map((mesh) => target(mesh, SERVICE)))),
			await target(await start('c'), SAME_JOB),
			await target(await start('d'), NO_NAMESPACE),
			await target(await start('e'), SAME_NAMESPACE),
		]);
		onTestFinished(() => prometheus.end());
		const results = async (mesh: typeof SERVICE): Promise<{ expression: string; values: number[] }[]> =>
			Promise.all(
				boardExpressions(mesh).map(async (expression) => ({ expression, values: await prometheus.values(expression) })),
			);

		// Queries that filter for problems are empty, and library nodes have no beacons by default.
		const mayBeEmpty = /> 0$|gossip_propagation_/;
		const empty = async (): Promise<unknown[]> =>
			(await results(SERVICE)).filter(({ expression, values }) => values.length === 0 && !mayBeEmpty.test(expression));
		await expect.poll(empty, SCRAPED).toEqual([]);

		const titles = BOARD.panels.flatMap(({ title, targets = [] }) => targets.map(() => title));
		for (const [mesh, members] of [
			[SERVICE, 2],
			[SAME_JOB, 1],
			[SAME_NAMESPACE, 1],
			[NO_NAMESPACE, 1],
		] as const) {
			const shown = (title: string) =>
				expect.poll(async () => (await results(mesh))[titles.indexOf(title)]?.values, SCRAPED);
			await shown('Active members').toEqual([members]);
			await shown('Distinct member counts').toEqual([1]);
			await shown('Traffic sent per node').not.toEqual([]);
			expect((await results(mesh)).filter(({ values }) => !values.every(Number.isFinite))).toEqual([]);
		}
	},
);
