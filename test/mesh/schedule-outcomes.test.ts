// What becomes of each due time, as every member sees it, and the failures of jobs on members that do not own them.

import { describe, expect, it } from 'vitest';
import type { Mesh, ScheduledRun } from '../../src/mesh/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { keyOf, withJobs } from '../support/jobs.ts';

const WORKER = { role: 'worker' };
const at = (seconds: number): string => new Date(Date.UTC(2026, 0, 1, 0, 0, seconds)).toISOString();
const codes = (warnings: readonly string[]): string[] => warnings.map((line) => line.split(' ', 2).join(' '));

/** The runs that a member lists, the newest first. */
function runsOf({ status }: Mesh): string[] {
	return status.jobs![0]!.schedule!.runs!.map(({ runner, outcome }) => `${runner} ${outcome}`);
}

describe('the outcomes of a schedule', () => {
	it('are the same on the runner, on a member that joins later, and on one outside the group', () =>
		withJobs(async ({ cluster, start }) => {
			const [a] = await start(['a'], { tags: WORKER });
			const [watcher] = await start(['watcher']);
			const run = async ({ dueAt }: ScheduledRun): Promise<void> => {
				if (dueAt.getUTCSeconds() === 3) throw new Error('disk full');
				await cluster.sleep(dueAt.getUTCSeconds() === 4 ? 2_500 : 100);
			};
			for (const mesh of [a, watcher]) mesh.group(WORKER).schedule('k', 1_000, run);
			await cluster.sleep(7_200 - cluster.now);
			const [b] = await start(['b'], { tags: WORKER, weight: 0 });
			b.group(WORKER).schedule('k', 1_000, run);
			await cluster.sleep(7_900 - cluster.now);
			const completed = { runner: 'a', outcome: 'completed', durationMs: 100, merged: 0 };
			for (const { status } of [a, b, watcher]) {
				expect(status.jobs![0]!.schedule!.runs).toEqual([
					{ ...completed, dueAt: at(7) },
					{ ...completed, dueAt: at(6), merged: 1 },
					{ ...completed, dueAt: at(4), durationMs: 2_500 },
					{ ...completed, dueAt: at(3), durationMs: 0, outcome: 'failed' },
					{ ...completed, dueAt: at(2) },
				]);
			}
		}));

	it('keep the job down from the first failure until a run completes, through a skipped due time and a deploy', () =>
		withJobs(async ({ cluster, start }) => {
			let error: string | undefined = `disk full ${'x'.repeat(300)}`;
			const run = (): unknown => error && Promise.reject(new Error(error));
			const [a] = await start(['a']);
			a.schedule('k', 5_000, run, { lateMs: 500 });
			await cluster.sleep(14_900 - cluster.now);
			cluster.pause('a');
			await cluster.sleep(1_000);
			cluster.resume('a');
			const [b] = await start(['b']);
			b.schedule('k', 5_000, run);
			await cluster.sleep(100);
			await a.leave();
			expect(runsOf(b)).toEqual(['a skipped', 'a failed', 'a failed']);
			const { downSince, failure } = b.status.jobs![0]!;
			expect([Date.parse(downSince!), failure]).toEqual([
				Date.parse(at(5)),
				{ member: 'a', error: error.slice(0, 200) },
			]);
			error = undefined;
			await cluster.sleep(20_100 - cluster.now);
			expect(b.status.jobs![0]).not.toHaveProperty('downSince');
			expect(b.status.jobs![0]!.schedule!.lastOutcome).toBe('completed');
		}));

	it.each([
		['leave', 'this node is leaving'],
		['close', 'this node is leaving, closed'],
		['stop', 'the schedule was removed'],
		['stall', 'its votes were not renewed'],
	] as const)('include an abort by %s, with a warning, although the run ignores its signal', (end, cause) =>
		withJobs(async ({ cluster, start, warnings }) => {
			const [a, b] = await start(['a', 'b'], { leaveTimeoutMs: 500, suspicionTimeoutMs: 10_000 });
			const hang = (): Promise<never> => new Promise(() => undefined);
			const [stop] = [a, b].map((mesh) => mesh.schedule(keyOf(a), 6_000, hang, { quorum: 2 }));
			await cluster.sleep(6_500 - cluster.now);
			expect(runsOf(b)).toEqual(['a running']);
			const stall = (): Promise<void> => Promise.resolve(cluster.pause('a')).then(() => cluster.sleep(3_000));
			await { leave: () => a.leave(), close: () => a.close(), stop: stop!, stall }[end]();
			if (end === 'stall') cluster.resume('a');
			await cluster.sleep(500);
			expect(warnings).toContainEqual(expect.stringMatching(`^a MESH_SCHEDULE_ABORTED.* ${at(6)} .*: ${cause}`));
			expect(runsOf(b)).toEqual(['a aborted']);
		}),
	);

	it('include a run that gives up because of held before its signal aborts, and one that it keeps from starting', () =>
		withJobs(async ({ cluster, warnings }) => {
			const a = await cluster.start({ name: 'a' });
			const { clock } = (cluster as SimCluster).process('a');
			const { now } = clock;
			const helds: boolean[] = [];
			const block = ({ held }: { held(): boolean }): void => {
				clock.now = () => now() + 4_000;
				helds.push(held());
			};
			for (const key of ['first', 'second']) a.schedule(key, 6_000, block, { quorum: 1 });
			await cluster.until(() => helds.length > 0);
			clock.now = now;
			await cluster.sleep(4_500);
			expect(helds).toEqual([false]);
			expect(a.status.jobs!.map(({ schedule }) => schedule!.lastOutcome)).toEqual(['aborted', 'aborted']);
			expect(warnings).toEqual([expect.stringMatching(/^a MESH_SCHEDULE_ABORTED.* the jobs first, second/)]);
		}));

	it.each(['kill', 'restart'] as const)('are unknown after a %s of the runner', (end) =>
		withJobs(async ({ cluster, start }) => {
			const [a, b] = await start(['a', 'b', 'c']);
			for (const mesh of [a, b]) mesh.schedule(keyOf(a), 5_000, () => cluster.sleep(4_000));
			await cluster.sleep(5_500 - cluster.now);
			await cluster[end]('a');
			await cluster.sleep(3_000);
			expect(runsOf(b)).toEqual(['a unknown']);
		}),
	);

	it('are announced before a run that blocks from its first statement, which is no skipped due time', () =>
		withJobs(async ({ cluster, start, warnings }) => {
			const [a, b] = await start(['a', 'b']);
			const once = (after: Date): Date | null => (after < new Date(at(2)) ? new Date(at(2)) : null);
			for (const mesh of [a, b]) mesh.schedule(keyOf(a), once, () => cluster.pause('a'));
			await cluster.sleep(2_500 - cluster.now);
			expect(runsOf(b)).toEqual(['a running']);
			await cluster.sleep(13_000);
			cluster.resume('a');
			await cluster.until(() => runsOf(b)[0] === 'a completed');
			expect(codes(warnings)).not.toContain('b MESH_SCHEDULE_SKIPPED');
		}));

	it('include a run whose node begins to leave between its announcement and its call', () =>
		withJobs(async ({ cluster, log, work }) => {
			const a = await cluster.start({ name: 'a' });
			a.schedule('first', 1_000, () => void a.leave());
			a.schedule('second', 1_000, ({ signal }) => work('a')(signal));
			await cluster.sleep(1_500);
			expect(log).toEqual(['a starts', 'a aborts', 'a ends']);
		}));
});

describe('a run that outlasts its period', () => {
	it.each(['is paused', 'has left the group and is paused'])('is not joined by another while its member %s', (what) =>
		withJobs(async ({ cluster, start, log }) => {
			const options = { tags: WORKER, suspicionTimeoutMs: 30_000 };
			const register = (mesh: Mesh): unknown =>
				mesh.group(WORKER).schedule('k', 2_000, () => log.push(mesh.name) && cluster.sleep(20_000));
			const [a] = await start(['a'], options);
			register(a);
			await cluster.until(() => log.length > 0);
			if (what !== 'is paused') await a.setTags({});
			for (const mesh of await start(['b', 'c'], options)) register(mesh);
			await cluster.sleep(1_000);
			cluster.pause('a');
			await cluster.sleep(12_000);
			expect(log).toEqual(['a']);
			cluster.kill('a');
			await cluster.until(() => log.length === 2, { timeoutMs: 40_000 });
		}),
	);

	it.each([undefined, 2])('is reported as such, and not as an outage, with quorum %s', (quorum) =>
		withJobs(async ({ cluster, start, warnings }) => {
			const [a, b] = await start(['a', 'b'], { protocolPeriodMs: 1_000 });
			for (const mesh of [a, b]) mesh.schedule(keyOf(a), 6_000, () => cluster.sleep(35_000), { quorum });
			await cluster.sleep(40_000 - cluster.now);
			expect(b.status.jobs![0]).toMatchObject({ state: 'waiting', reason: 'overrun' });
			expect(b.status.jobs![0]).not.toHaveProperty('downSince');
			await cluster.sleep(3_000);
			expect(codes(warnings).sort()).toEqual(['a MESH_SCHEDULE_OVERRUN', 'b MESH_SCHEDULE_OVERRUN']);
		}),
	);
});

describe('a job of own', () => {
	it.each([false, true])('that has thrown is down on every member until it runs again, with retry: %s', (retry) =>
		withJobs(async ({ cluster, start, work }) => {
			const [a, b] = await start(['a', 'b']);
			const key = keyOf(a);
			let run = (_: AbortSignal): unknown => Promise.reject(new Error('no database'));
			const register = (mesh: Mesh): unknown => mesh.own(key, (signal) => run(signal), { retry });
			for (const mesh of [a, b]) register(mesh);
			await cluster.sleep(4_500);
			const verdict = ({ status }: Mesh): unknown => [status.jobs![0]!.downSince, status.jobs![0]!.failure];
			expect(verdict(a)).toEqual([expect.any(String), { member: 'a', error: 'no database' }]);
			expect(verdict(b)).toEqual(verdict(a));
			const [c] = await start(['c'], { weight: 0 });
			register(c);
			await cluster.sleep(6_000);
			expect(verdict(c)).toEqual(verdict(a));
			run = work('job');
			if (!retry) await a.setWeight(0);
			await cluster.sleep(7_000);
			expect([a, b, c].map(verdict)).toEqual(Array(3).fill([undefined, undefined]));
		}),
	);

	it('whose owner is no longbow-mesh node causes one warning, unless a group leaves that member out', () =>
		withJobs(async ({ cluster, warnings }) => {
			const agent = await cluster.start({ name: 'agent', compat: 'serf', extensions: false });
			const a = await cluster.start({ name: 'a', compat: 'serf', tags: WORKER });
			await a.ready({ members: 2 });
			await cluster.until(() => agent.ring.size === 2);
			for (const group of [a, a.group(WORKER)]) group.own(keyOf(agent), () => undefined);
			await cluster.sleep(12_000);
			expect(warnings).toEqual([expect.stringMatching(/^a MESH_JOB_FOREIGN_OWNER .*mesh\.group\(tags\)/)]);
		}));
});
