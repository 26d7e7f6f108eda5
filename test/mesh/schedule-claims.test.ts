// Claims that are withdrawn or expire, and outcomes that arrive after those of later due times.

import { describe, expect, it } from 'vitest';
import type { Mesh, ScheduledRun } from '../../src/mesh/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { keyOf, withJobs } from '../support/jobs.ts';

describe('a claim', () => {
	it('that its member withdraws at a drain lets another one run the due time at once', () =>
		withJobs(async ({ cluster, start, log, warnings }) => {
			const [a, b] = await start(['a', 'b']);
			cluster.link('a', 'b', { delayMs: 20 });
			const key = keyOf(a);
			for (const mesh of [a, b]) mesh.schedule(key, 10_000, () => log.push(mesh.name));
			// The claim has reached b, whose response is in flight.
			await cluster.sleep(10_030 - cluster.now);
			await a.drain();
			await cluster.sleep(1_000);
			expect([log, warnings]).toEqual([['b'], []]);
		}));

	it('is withdrawn if the clock is set back before the start, so that the due time runs once', () =>
		withJobs(async ({ cluster, start, log }) => {
			const nodes = await start(['a', 'b', 'c']);
			cluster.link('a', ['b', 'c'], { delayMs: 20 });
			const key = keyOf(nodes[0]);
			for (const mesh of nodes) mesh.schedule(key, 10_000, ({ dueAt }) => log.push(dueAt.toISOString()));
			await cluster.sleep(10_030 - cluster.now);
			const { clock } = (cluster as SimCluster).process('a');
			const { wallMs } = clock;
			clock.wallMs = (instant) => wallMs(instant) - 86_400_000;
			await cluster.sleep(9_000);
			expect(log).toEqual(['2026-01-01T00:00:10.000Z']);
		}));

	it.each([
		['before', 9_000],
		['during', 10_030],
	])('starts no run early or twice if the clock takes a small step back %s it', (_, stepAt) =>
		withJobs(async ({ cluster, start, warnings }) => {
			const nodes = await start(['a', 'b', 'c']);
			cluster.link('a', ['b', 'c'], { delayMs: 20 });
			const { clock } = (cluster as SimCluster).process('a');
			const { wallMs } = clock;
			const lateMs: number[] = [];
			const run = ({ dueAt }: ScheduledRun): unknown => lateMs.push(clock.wallMs(clock.now()) - +dueAt);
			for (const mesh of nodes) mesh.schedule(keyOf(nodes[0]), 10_000, run);
			await cluster.sleep(stepAt - cluster.now);
			clock.wallMs = (instant) => wallMs(instant) - 300;
			await cluster.sleep(25_000 - cluster.now);
			expect(lateMs.map((ms) => ms >= 0 && ms < 100)).toEqual([true, true]);
			expect(warnings).toEqual([]);
		}),
	);

	it.each([
		['is not used beside the run of the next due time', 16_000, ['20']],
		['is made again if the due time is still open', 9_500, ['10']],
	])('that has expired during a stall %s', (_, stallMs, dueTimes) =>
		withJobs(async ({ cluster, start, log }) => {
			const nodes = await start(['a', 'b', 'c']);
			cluster.link('a', ['b', 'c'], { delayMs: 5 });
			const key = keyOf(nodes[0]);
			const run = ({ dueAt }: ScheduledRun): unknown => log.push(`${dueAt.getUTCSeconds()}`) && cluster.sleep(8_000);
			for (const mesh of nodes) mesh.schedule(key, 10_000, run);
			await cluster.sleep(10_007 - cluster.now);
			cluster.pause('a');
			await cluster.sleep(stallMs);
			cluster.resume('a');
			await cluster.sleep(2_000);
			expect(log).toEqual(dueTimes);
		}),
	);
});

describe('a run that a later due time has overtaken in a partition', () => {
	it.each([
		['after the partition', 17_000, 0],
		['during the partition', 9_000, 0],
		['during the partition, on members with many schedules', 9_000, 1_000],
	])('has its outcome on every member if it ends %s', (_, runMs, idleCount) =>
		withJobs(async ({ cluster, start }) => {
			const nodes = await start(['a', 'b', 'c']);
			const key = keyOf(nodes[0]);
			const twice = (after: Date): Date | null =>
				after.getUTCSeconds() < 10 ? new Date(Date.UTC(2026, 0, 1, 0, 0, after.getUTCSeconds() < 5 ? 5 : 10)) : null;
			for (const mesh of nodes) {
				mesh.schedule(key, twice, ({ dueAt }) => cluster.sleep(dueAt.getUTCSeconds() === 5 ? runMs : 0));
				for (let i = 0; i < idleCount; i++)
					mesh.schedule(
						`idle-${i}`,
						() => null,
						() => undefined,
					);
			}
			await cluster.sleep(5_500 - cluster.now);
			const heal = cluster.partition('a', ['b', 'c']);
			await cluster.sleep(16_000 - cluster.now);
			const outcomes = ({ status }: Mesh): unknown => status.jobs![0]!.schedule!.runs!.map(({ outcome }) => outcome);
			expect(outcomes(nodes[1])).toEqual(['completed', 'unknown']);
			heal();
			await cluster.sleep(10_000);
			expect(nodes.map(outcomes)).toEqual(Array(3).fill(['completed', 'completed']));
		}),
	);
});
