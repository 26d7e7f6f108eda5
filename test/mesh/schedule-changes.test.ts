// Schedules whose times or members change: which due times a new process runs, and where.

import { describe, expect, it, vi } from 'vitest';
import type { Mesh, ScheduledRun } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { partsOf } from '../api/areas/registry-user.ts';
import { keyOf, withJobs } from '../support/jobs.ts';

const EPOCH_MS = Date.UTC(2026, 0, 1);
const HOUR_MS = 3_600_000;
const WORKER = { role: 'worker' };
/** A day of 24 s. */
const DAY_MS = 24_000;

const dailyAt = (hour: number) => (after: Date) =>
	new Date((Math.floor((+after - 1_000 * hour) / DAY_MS) + 1) * DAY_MS + 1_000 * hour);

/** Logs the due time in seconds since the start. */
function logTo(log: string[]): (run: ScheduledRun) => unknown {
	return ({ dueAt }) => log.push(`${(+dueAt - EPOCH_MS) / 1_000}`);
}

describe('a schedule that is moved', () => {
	it.each([
		['to a later time that has passed runs on the next day', 2, 3, 14, '2 27'],
		['to an earlier time runs on the next day', 3, 2, 14, '3 26'],
		['to a time that is still ahead runs twice that day', 2, 4, 3, '2 4 28'],
		['before its first run, to a time that has passed, runs on the next day', 16, 3, 14, '27'],
	])('%s', (_, from, to, changedAt, dueTimes) =>
		withJobs(async ({ cluster, start, log }) => {
			const [old] = await start(['old']);
			old.schedule('k', dailyAt(from), logTo(log));
			await cluster.sleep(1_000 * changedAt - cluster.now);
			await (await cluster.start({ name: 'new' }, (mesh) => mesh.schedule('k', dailyAt(to), logTo(log)))).ready();
			await cluster.sleep(500);
			await old.leave();
			await cluster.sleep(29_000 - cluster.now);
			expect(log.join(' ')).toBe(dueTimes);
		}),
	);

	it.each([
		['does not catch up', 5, 20, '5'],
		['catches up once if a due time was missed', 5, 30, '5 27'],
	])('while only an agent remains %s', (_, from, restartedAt, dueTimes) =>
		withJobs(async ({ cluster, start, log }) => {
			await start(['agent'], { weight: 0 });
			const [old] = await start(['old']);
			old.schedule('k', dailyAt(from), logTo(log));
			await cluster.sleep(6_000 - cluster.now);
			await old.leave();
			await cluster.sleep(1_000 * restartedAt - cluster.now);
			await cluster.start({ name: 'new' }, (mesh) => mesh.schedule('k', dailyAt(restartedAt > 24 ? 3 : 9), logTo(log)));
			await cluster.sleep(2_000);
			expect(log.join(' ')).toBe(dueTimes);
		}),
	);

	it('to an earlier time still has that time caught up by the next process', () =>
		withJobs(async ({ cluster, start, log }) => {
			await start(['agent'], { weight: 0 });
			const [a] = await start(['a']);
			const stop = a.schedule('k', dailyAt(5), logTo(log));
			await cluster.sleep(10_000 - cluster.now);
			stop();
			a.schedule('k', dailyAt(1), logTo(log));
			await cluster.sleep(1_000);
			await a.leave();
			await cluster.sleep(26_000 - cluster.now);
			await cluster.start({ name: 'b' }, (mesh) => mesh.schedule('k', dailyAt(1), logTo(log)));
			await cluster.sleep(1_000);
			expect(log).toEqual(['5', '25']);
		}));
});

describe('a schedule', () => {
	it('runs a due time late that has passed while no process had it, however long ago its last run was', () =>
		runCluster({ timeoutMs: 2 * HOUR_MS }, async (cluster) => {
			const log: string[] = [];
			const a = await cluster.start({ name: 'a', protocolPeriodMs: 20_000, suspicionTimeoutMs: 100_000 });
			a.schedule('k', HOUR_MS, logTo(log))();
			await cluster.sleep(HOUR_MS + 5_000);
			a.schedule('k', HOUR_MS, logTo(log));
			await cluster.sleep(100);
			expect(log).toEqual(['3600']);
		}));

	it('runs on time on the next member that has it, and on the owner of its key while that has it', () =>
		withJobs(async ({ cluster, start, log }) => {
			const [web, worker] = await start(['web', 'worker']);
			const register = (mesh: Mesh): (() => void) => mesh.schedule(keyOf(web), 1_000, () => log.push(mesh.name));
			register(worker);
			await cluster.sleep(2_100 - cluster.now);
			const stop = register(web);
			await cluster.sleep(1_000);
			stop();
			await cluster.sleep(1_000);
			expect(log).toEqual(['worker', 'worker', 'web', 'worker']);
			expect(worker.status.jobs).toMatchObject([{ owner: 'worker', schedule: { onTime: 3, late: 0 } }]);
		}));

	it('is not repeated by the successor of its only member, although a process outside the group has it too', () =>
		withJobs(async ({ cluster, log }) => {
			const program = (mesh: Mesh): unknown => mesh.group(WORKER).schedule('k', 10_000, logTo(log));
			await cluster.start({ name: 'web' }, program);
			const first = await cluster.start({ name: 'first', tags: WORKER }, program);
			await cluster.sleep(10_500 - cluster.now);
			await first.leave();
			await cluster.start({ name: 'second', tags: WORKER }, program);
			await cluster.sleep(8_000);
			expect(log).toEqual(['10']);
		}));

	it('plans the next time if its function returns a past one during the hour that repeats', () =>
		withJobs(async ({ cluster }) => {
			const a = await cluster.start({ name: 'a' });
			const when = (after: Date): Date => new Date(EPOCH_MS + (+after < EPOCH_MS + HOUR_MS / 2 ? -1 : 1) * HOUR_MS);
			a.schedule('k', when, () => undefined);
			expect(a.status.jobs![0]!.schedule!.nextDueAt).toBe('2026-01-01T01:00:00.000Z');
		}));

	it('with a quorum makes ready wait for the vote, also on a node that was ready before', () =>
		withJobs(async ({ cluster, start }) => {
			const [a] = await start(['a', 'b']);
			a.schedule('k', HOUR_MS, () => undefined, { quorum: 2 });
			expect(a.readiness.ready).toBe(true);
			await a.ready();
			expect(cluster.now).toBeGreaterThanOrEqual(5_110);
		}));
});

it.each([
	[60_000, 90_000],
	[90_000, 60_000],
])('members are silent after they have registered the periods %i and %i in the same millisecond', (...periods) =>
	withJobs(async ({ cluster, start }) => {
		const nodes = await start(['a', 'b']);
		const sends = nodes.map((mesh) => vi.spyOn(partsOf(mesh).jobs, 'send'));
		await cluster.sleep(5_000 - cluster.now);
		for (const [i, mesh] of nodes.entries()) mesh.schedule('k', periods[i]!, () => undefined);
		await cluster.sleep(2_000);
		for (const send of sends) send.mockClear();
		await cluster.sleep(2_000);
		expect(sends.map(({ mock }) => mock.calls.length)).toEqual([0, 0]);
	}),
);

it('a schedule that gets earlier times in the millisecond of its registration catches up after a restart', () =>
	withJobs(async ({ cluster }) => {
		const log: string[] = [];
		await cluster.start({ name: 'keeper' });
		const mesh = await cluster.start({ name: 'a' });
		await mesh.ready({ members: 2 });
		mesh.schedule('k', HOUR_MS, logTo(log))();
		mesh.schedule('k', 60_000, logTo(log));
		await cluster.sleep(50_000);
		cluster.kill('a');
		await cluster.sleep(20_000);
		(await cluster.restart('a')).schedule('k', 60_000, logTo(log));
		await cluster.sleep(60_000);
		expect(log).toEqual(['60', '120']);
	}));
