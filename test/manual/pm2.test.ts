// Runs services under load through `pm2 reload`. LONGBOW_RELOADS sets the number of reloads of the recipe.

import { describe, expect, it } from 'vitest';
import { DRAIN_MS, type Outcome, outcomeOf } from '../support/balancer.ts';
import { openEventStream, request, underKeepAliveLoad } from '../support/keep-alive.ts';
import { startObserver } from '../support/observer.ts';
import { startPm2, WORKERS } from '../support/pm2.ts';
import { buildRecipe } from '../support/recipes.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { failuresOf, underLoad } from './load.ts';

const RELOADS = Number(process.env.LONGBOW_RELOADS ?? 1);

describe.runIf(hasPackages('the PM2 recipe', 'pm2', 'express'))('pm2 reload', () => {
	it('of the recipe fails no request, and each worker exits by itself', {
		timeout: 60_000 * (1 + RELOADS),
	}, async () => {
		const pm2 = await startPm2(await buildRecipe('test/manual/services/lingering-worker.ts'));
		const isComplete = async () => (await outcomeOf(pm2.url)).text.includes(`"members":${WORKERS}`);
		await until('the workers form a cluster', isComplete, 60_000);

		const outcomes = await underLoad(
			() => pm2.url,
			async () => {
				for (let i = 0; i < RELOADS; i++) await pm2.reload();
			},
		);
		expect(failuresOf(outcomes)).toEqual({});
		expect(new Set(outcomes.map(({ text }) => JSON.parse(text).by)).size).toBeGreaterThan(WORKERS);
		await until('the old workers have left', isComplete);
		await pm2.expectCleanExits();
	});

	it('of busy workers in a flood leaves the waiting connections to the other workers, without a warning', async () => {
		const pm2 = await startPm2(await buildRecipe('test/manual/services/busy-worker.ts'));
		await until('the workers form a cluster', async () => (await request(pm2.url)).text === `${WORKERS}`, 60_000);

		const outcomes: Outcome[] = [];
		let isReloading = true;
		const clients = Array.from({ length: 20 }, async () => {
			while (isReloading) outcomes.push(await request(pm2.url));
		});
		await pm2.reload().finally(() => (isReloading = false));
		await Promise.all(clients);
		expect(failuresOf(outcomes)).toEqual({});
		await pm2.expectCleanExits();
	});

	it('with event streams and doubled signals fails no keep-alive request, and no member dies', async () => {
		const observer = await startObserver('SIGINT');
		const variables = { MESH_SEEDS: observer.address, PORT_COUNT: `${2 * WORKERS}`, DRAIN_MS: `${DRAIN_MS}` };
		const pm2 = await startPm2(await buildRecipe('test/manual/services/frameworks.ts'), { variables });
		const isComplete = async () =>
			observer.mesh.members.length === 1 + WORKERS && (await outcomeOf(`${pm2.url}/readyz`)).status === 200;
		await until('the workers form a cluster', isComplete, 60_000);
		// The workers get connections in turn.
		const streams = await Promise.all(Array.from({ length: 2 * WORKERS }, () => openEventStream(`${pm2.url}/events`)));

		const outcomes = await underKeepAliveLoad(() => pm2.url, pm2.reload);
		expect(failuresOf(outcomes)).toEqual({});
		expect(new Set(outcomes.map(({ text }) => text)).size).toBeGreaterThan(WORKERS);
		await Promise.all(streams.map(({ ended }) => ended));
		await pm2.expectCleanExits();
		expect([observer.departures, observer.signalled.size]).toEqual([['leave', 'leave'], WORKERS]);
	});
});
