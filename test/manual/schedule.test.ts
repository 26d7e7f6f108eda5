// The schedules of docs/services/jobs.md with croner, in simulated time: changes to and from summer time, and months.

import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { buildRecipe } from '../support/recipes.ts';
import { hasPackages } from '../support/test-packages.ts';

type Recipe = (mesh: Mesh, work: (dueAt: Date) => void) => void;

const MINUTE_MS = 60_000;

/**
 * Three members live through the minutes around each time, and the owner is replaced in the second before it. The
 * clocks are set forward in between. Resolves to the due times that have run, and how late the latest start was.
 */
async function runAround(name: string, times: readonly string[]): Promise<{ dueTimes: string[]; lateMs: number }> {
	const recipe: Recipe = (await import(pathToFileURL(await buildRecipe('examples/recipes/schedule.ts')).href))[name];
	const result = { dueTimes: [] as string[], lateMs: 0 };
	await runCluster({ timeoutMs: 60 * MINUTE_MS }, async (cluster) => {
		let offsetMs = Date.parse(times[0]!) - 0.5 * MINUTE_MS;
		let count = 0;
		const wall = (): number => Math.round(cluster.now + offsetMs);
		const start = (): Promise<Mesh> =>
			cluster.start({ name: `n${count++}` }, (mesh) => {
				(cluster as SimCluster).process(mesh.name).clock.wallMs = wall;
				recipe(mesh, (dueAt) => {
					result.dueTimes.push(dueAt.toISOString().slice(0, 16));
					result.lateMs = Math.max(result.lateMs, wall() - +dueAt);
				});
			});
		for (let i = 0; i < 3; i++) await start();
		for (const time of times.map(Date.parse)) {
			offsetMs += Math.max(0, time - 1.5 * MINUTE_MS - wall());
			await cluster.sleep(time - 100 - wall());
			await cluster.node(cluster.nodes[0]!.status.jobs![0]!.owner!).leave();
			await start();
			await cluster.sleep(15_000);
		}
	});
	return result;
}

describe.runIf(hasPackages('the schedule recipes', 'croner'))('through a hand-over', () => {
	it.each([
		['scheduleReport', 'at every minute', ['2026-05-01T10:00', '2026-05-01T10:01'], []],
		[
			'scheduleBackup',
			'once on the day without 02:30',
			['2026-03-28T01:30', '2026-03-29T01:00', '2026-03-30T00:30'],
			['2026-03-29T00:30', '2026-03-29T01:30'],
		],
		[
			'scheduleBackup',
			'once on the day with 02:30 twice',
			['2026-10-24T00:30', '2026-10-25T00:30', '2026-10-26T01:30'],
			['2026-10-25T01:30', '2026-10-26T00:30'],
		],
		['scheduleInvoices', 'on the first of each month', ['2026-02-28T23:00', '2026-03-31T22:00'], ['2026-03-25T19:31']],
		['scheduleLaunch', 'once', ['2027-03-01T12:00'], ['2027-03-01T11:59', '2027-03-01T12:01']],
	])('%s runs %s', async (name, _, due, notDue) => {
		const { dueTimes, lateMs } = await runAround(
			name,
			[...due, ...notDue].sort().map((time) => `${time}Z`),
		);
		expect(dueTimes).toEqual(due);
		expect(lateMs).toBeLessThan(1_000);
	});
});
