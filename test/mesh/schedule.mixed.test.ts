// Schedules: their due times, late and skipped runs, wrong clocks and reports. test/api searches for lost and repeated runs.

import { describe, expect, it } from 'vitest';
import { metricsText } from '../../src/exports/metrics.ts';
import type { Mesh, ScheduledRun } from '../../src/mesh/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { keyOf, withJobs } from '../support/jobs.ts';
import { casesOfSuite } from '../support/slow.ts';

const EPOCH_MS = Date.UTC(2026, 0, 1);
const DAY_MS = 86_400_000;

/** Logs the node and the due time in seconds since the start. */
function logTo(log: string[], { name }: Mesh): (run: ScheduledRun) => unknown {
	return ({ dueAt }) => log.push(`${name} ${(+dueAt - EPOCH_MS) / 1_000}`);
}

const codes = (warnings: readonly string[]): string[] => warnings.map((line) => line.split(' ', 2).join(' '));

describe('a schedule', () => {
	it.each([undefined, 2])('runs on the owner at each multiple of its period, with quorum %s', (quorum) =>
		withJobs(async ({ cluster, start, log, warnings }) => {
			const nodes = await start(['a', 'b', 'c']);
			for (const mesh of nodes) mesh.schedule(keyOf(nodes[1]), 10_000, logTo(log, mesh), { quorum });
			await cluster.sleep(30_100 - cluster.now);
			expect([log, warnings]).toEqual([['b 10', 'b 20', 'b 30'], []]);
			const times = { lastDueAt: '2026-01-01T00:00:30.000Z', nextDueAt: '2026-01-01T00:00:40.000Z' };
			expect(nodes.flatMap(({ status }) => status.jobs)).toMatchObject([
				{ state: 'standby', schedule: { ...times, onTime: 0 } },
				{ state: 'waiting', reason: 'not-due', schedule: { ...times, onTime: 3, late: 0, skipped: 0 } },
				{ state: 'standby' },
			]);
			expect(metricsText(nodes[1]).match(/^gossip_schedule.*/gm)).toEqual([
				'gossip_schedule_due_times_total{outcome="on-time"} 3',
				'gossip_schedule_due_times_total{outcome="late"} 0',
				'gossip_schedule_due_times_total{outcome="skipped"} 0',
				'gossip_schedule_outcomes{outcome="completed"} 1',
				...['failed', 'aborted', 'skipped', 'unknown'].map((each) => `gossip_schedule_outcomes{outcome="${each}"} 0`),
				`gossip_schedule_last_due_timestamp_seconds ${EPOCH_MS / 1_000 + 30}`,
				`gossip_schedule_next_due_timestamp_seconds ${EPOCH_MS / 1_000 + 40}`,
			]);
		}),
	);

	it('runs a due time whose lease has expired while its owner was paused during the claim', () =>
		withJobs(async ({ cluster, start, log }) => {
			const nodes = await start(['a', 'b', 'c']);
			for (const mesh of nodes) mesh.schedule(keyOf(nodes[0]), 10_000, logTo(log, mesh), { quorum: 2 });
			// The votes arrive 80 ms after the due time, and the responses to the claim 80 ms later.
			cluster.link('a', ['b', 'c'], { delayMs: 40 });
			await cluster.sleep(10_120 - cluster.now);
			cluster.pause('a');
			await cluster.sleep(3_200);
			cluster.resume('a');
			await cluster.sleep(2_000);
			expect(log).toEqual(['a 10']);
		}));

	it.each([
		[undefined, { w: '0', role: 'worker' }],
		[undefined, {}],
		[2, {}],
	])('finishes its run when the key moves, and merges the due times that wait: quorum %s, tags %j', (quorum, moved) =>
		withJobs(async ({ cluster, start, log, warnings }) => {
			const tags = { role: 'worker' };
			const [a, b, c] = await start(['a', 'b', 'c'], { tags });
			const key = keyOf(a);
			for (const mesh of [a, b, c]) {
				const run = async (due: ScheduledRun): Promise<void> => {
					logTo(log, mesh)(due);
					if (mesh === a) log.push(await cluster.sleep(42_000).then(() => `aborted: ${due.signal.aborted}`));
				};
				mesh.group(tags).schedule(key, 10_000, run, { quorum });
			}
			await cluster.until(() => log.length > 0);
			await a.setTags(moved);
			await cluster.sleep(40_000);
			expect(a.status.jobs).toMatchObject([{ state: 'running', reason: 'overrun' }]);
			expect(warnings).toContainEqual(expect.stringMatching(/^b MESH_SCHEDULE_OVERRUN.* previous run on a has not/));
			await cluster.sleep(9_000);
			expect(log).toEqual(['a 10', 'aborted: false', expect.stringMatching(/^[bc] 50$/)]);
			expect(cluster.node(log[2]![0]!).status.dueTimes).toEqual({ onTime: 0, late: 1, skipped: 3 });
		}),
	);

	it.each(['leave', 'stop', 'partition'] as const)('is aborted by %s, and the due time is not repeated', (end) =>
		withJobs(async ({ cluster, start, log, work }) => {
			const [a, b, c] = await start(['a', 'b', 'c']);
			const helds: (() => boolean)[] = [];
			const [stop] = [a, b, c].map((mesh) =>
				mesh.schedule(keyOf(a), 30_000, ({ signal, held }) => helds.push(held) && work(mesh.name)(signal), {
					quorum: 2,
				}),
			);
			await cluster.sleep(40_000);
			expect(helds[0]!()).toBe(true);
			await { leave: () => a.leave(), stop: stop!, partition: () => cluster.partition('a', ['b', 'c']) }[end]();
			await cluster.sleep(18_000);
			expect([log, helds[0]!()]).toEqual([['a starts', 'a aborts', 'a ends'], false]);
			await cluster.until(() => log.length === 4, { timeoutMs: 9_000 });
		}),
	);

	it.each(['has not registered it', 'reaches too few voters'])('runs on another member if the owner %s', (problem) =>
		withJobs(async ({ cluster, start, log }) => {
			const [a, ...others] = await start(['a', 'b', 'c', 'd', 'e']);
			const isCutOff = problem === 'reaches too few voters';
			for (const mesh of isCutOff ? [a, ...others] : others)
				mesh.schedule(keyOf(a), 20_000, logTo(log, mesh), { quorum: 3 });
			if (isCutOff) cluster.partition('a', ['c', 'd', 'e']);
			await cluster.sleep(55_000);
			expect(log).toEqual([expect.stringMatching(/^[b-e] 20$/), expect.stringMatching(/^[b-e] 40$/)]);
		}),
	);

	it.each([0, 300, 600, 900])('runs once when a slow member takes the key %i ms before a due time', (earlyMs) =>
		withJobs(async ({ cluster, start, log }) => {
			const nodes = await start(['a', 'b', 'c']);
			const key = keyOf(nodes[0]);
			await nodes[0].setWeight(0);
			for (const mesh of nodes) mesh.schedule(key, 10_000, logTo(log, mesh));
			await cluster.sleep(9_990 - earlyMs - cluster.now);
			const heal = cluster.link('a', ['b', 'c'], { delayMs: 1_100 });
			await nodes[0].setWeight(1);
			await cluster.sleep(4_000);
			heal();
			await cluster.sleep(5_000);
			expect(log).toEqual([expect.stringMatching(/ 10$/)]);
		}),
	);

	it.each(
		casesOfSuite([
			[2, 3_000],
			[2, 700],
			[undefined, 700],
		]),
	)('keeps running with quorum %s while its owner crashes every %i ms', (quorum, upMs) =>
		withJobs(async ({ cluster, log }) => {
			for (const name of ['a', 'b', 'c'])
				await cluster.start({ name }, (mesh) => mesh.schedule('k', 15_000, logTo(log, mesh), { quorum }));
			await cluster.sleep(6_000);
			const owner = cluster.node('a').ring.owner('k')!;
			while (cluster.now < 58_000) await cluster.restart(owner).then(() => cluster.sleep(upMs));
			expect(log.map((line) => line.slice(2))).toEqual(['15', '30', '45']);
		}),
	);

	it('skips a due time that is later than lateMs, with one warning', () =>
		withJobs(async ({ cluster, start, log, warnings }) => {
			const [a, b] = await start(['a', 'b']);
			for (const mesh of [a, b]) mesh.schedule(keyOf(a), 10_000, logTo(log, mesh), { lateMs: 2_000 });
			await cluster.sleep(9_000);
			cluster.pause('a');
			await cluster.sleep(4_000);
			cluster.resume('a');
			await cluster.sleep(9_000);
			expect(log).toEqual(['a 20']);
			expect(warnings).toEqual([
				expect.stringMatching(/^a MESH_SCHEDULE_SKIPPED.*00:00:10.000Z .*more than 2000 ms late/),
			]);
			expect(a.status.dueTimes).toEqual({ onTime: 1, late: 0, skipped: 1 });
		}));

	it('reports a due time whose claimant has crashed before it announced the run', () =>
		withJobs(async ({ cluster, start, log, warnings }) => {
			const [a, b] = await start(['a', 'b']);
			for (const mesh of [a, b]) mesh.schedule(keyOf(a), 20_000, logTo(log, mesh));
			cluster.link('b', 'a', { delayMs: 50, oneWay: true });
			await cluster.sleep(20_030 - cluster.now);
			cluster.kill('a');
			await cluster.sleep(21_000);
			expect(log).toEqual(['b 40']);
			expect(warnings).toEqual([
				expect.stringMatching(/^b MESH_SCHEDULE_SKIPPED.*00:00:20.000Z .*may not have run it/),
			]);
		}));

	it('continues after a run or the function for its due times has thrown, until that returns null', () =>
		withJobs(async ({ cluster, warnings }) => {
			const a = await cluster.start({ name: 'a' });
			const when = (after: Date): Date | null => {
				if (cluster.now > 5_000 && cluster.now < 100_000) return after;
				return +after < EPOCH_MS + 20_000 ? new Date(+after + 10_000) : null;
			};
			a.schedule('k', when, () => Promise.reject(new Error('the database is down')));
			await cluster.sleep(90_000);
			expect(a.status.jobs).toMatchObject([{ state: 'failed', detail: expect.stringContaining('is not later than') }]);
			await cluster.sleep(60_000);
			expect(a.status.jobs).toMatchObject([
				{ state: 'finished', schedule: { nextDueAt: null, onTime: 1, late: 1, skipped: 0 } },
			]);
			expect(warnings).toEqual([
				expect.stringContaining('k failed to compute its next due time'),
				expect.stringMatching(/k failed for 2026-01-01T00:00:10.000Z, .*the database is down/),
				expect.stringMatching(/k failed for 2026-01-01T00:00:20.000Z, .*the database is down/),
			]);
		}));

	it.each<[string, (after: Date, date: Date) => Date]>([
		['keeps returning it', (_, date) => date],
		['throws afterwards', (after, date) => (after < date ? date : JSON.parse(''))],
	])('runs its last due time, with one warning, if the function for due times %s', (_, when) =>
		withJobs(async ({ cluster, log, warnings }) => {
			const a = await cluster.start({ name: 'a' });
			a.schedule('k', (after) => when(after, new Date(EPOCH_MS + 10_000)), logTo(log, a));
			await cluster.sleep(200_000);
			expect(log).toEqual(['a 10']);
			expect(warnings).toEqual([expect.stringContaining('k failed to compute its next due time')]);
		}),
	);

	// The first call is the check of the arguments.
	it.each([2, 3, 4])('warns and recovers if only call %i of the function for due times fails', (failing) =>
		withJobs(async ({ cluster, log, warnings }) => {
			const a = await cluster.start({ name: 'a' });
			let calls = 0;
			const when = (after: Date): Date => {
				if (++calls === failing) throw new Error('the calendar is down');
				return new Date((Math.floor(+after / 10_000) + 1) * 10_000);
			};
			a.schedule('k', when, logTo(log, a));
			await cluster.sleep(125_000);
			expect(log).toContain('a 120');
			expect(warnings).toEqual([expect.stringContaining('k failed to compute its next due time')]);
			expect(a.status.jobs).not.toMatchObject([{ state: 'failed' }]);
		}),
	);

	it('keeps its due times when it is registered again, and replaces a twin with a warning', () =>
		withJobs(async ({ cluster, log, warnings }) => {
			const a = await cluster.start({ name: 'a' });
			a.schedule('k', 10_000, logTo(log, a))();
			await cluster.sleep(11_000);
			a.schedule('k', 10_000, logTo(log, a));
			await cluster.sleep(1_000);
			a.schedule('k', 10_000, () => log.push('twin'));
			await cluster.sleep(10_000);
			expect([log, codes(warnings)]).toEqual([['a 10', 'twin'], ['a MESH_JOB_DUPLICATE']]);
		}));

	it('runs more due times than fit into one round, each once and on its owner', () =>
		withJobs(async ({ cluster, start, warnings }) => {
			const nodes = await start(['a', 'b']);
			const runs: boolean[] = [];
			for (const mesh of nodes)
				for (let key = 0; key < 1_500; key++)
					mesh.schedule(key, 10_000, () => runs.push(mesh.owns(key)), { quorum: 2 });
			await cluster.sleep(19_000);
			expect([runs.length, runs.includes(false), warnings]).toEqual([1_500, false, []]);
		}));

	it('can await leave in its run', () =>
		withJobs(async ({ cluster, start, log }) => {
			const [a, b] = await start(['a', 'b']);
			for (const mesh of [a, b])
				mesh.schedule(keyOf(a), 10_000, async (due) => (mesh === a ? await a.leave() : logTo(log, b)(due)));
			await cluster.until(() => b.member('a')?.state === 'left', { timeoutMs: 10_500 });
			expect(await cluster.until(() => log[0])).toBe('b 20');
		}));

	it('sends nothing while it is not due', () =>
		withJobs(async ({ cluster, start, log }) => {
			const nodes = await start(['a', 'b', 'c']);
			for (const mesh of nodes)
				for (const quorum of [undefined, 2]) mesh.schedule(`${quorum}`, 40 * DAY_MS, logTo(log, mesh), { quorum });
			const sent = (): unknown => nodes.map(({ status }) => ({ ...status.counters.traffic.user }));
			await cluster.sleep(2_000);
			const before = sent();
			await cluster.sleep(70_000);
			expect([sent(), log]).toEqual([before, []]);
		}));

	it('is not registered with invalid arguments', () =>
		withJobs(async ({ cluster }) => {
			const a = await cluster.start({ name: 'a' });
			const run = (): void => undefined;
			for (const [args, message] of [
				[[undefined, 1_000, run], 'key: undefined is not'],
				[['k', '0 3 * * *', run], "when: '0 3 * * *' is not a period"],
				[['k', 0, run], 'when: 0 is not a whole number'],
				[['k', 1e16, run], 'is longer than the range of a Date'],
				[['k', () => 5, run], 'the result 5 is not a Date or null'],
				[['k', () => new Date(Number.NaN), run], 'Invalid Date is not later than'],
				[['k', 1_000], 'schedule: undefined is not a function'],
				[['k', 1_000, run, { retry: true }], 'unknown option "retry"; the options are quorum, lateMs'],
				[['k', 1_000, run, { lateMs: -1 }], 'lateMs: -1 is not a number of milliseconds of at least 1'],
			] as const)
				expect(() => Reflect.apply(a.schedule, a, args)).toThrow(message);
			expect(a.status.jobs).toBeUndefined();
		}));

	it.each([{ compat: 'serf' }, { extensions: false }] as const)('is rejected with %j', (options) =>
		withJobs(async ({ start, log }) => {
			const [a] = await start(['a'], options);
			expect(() => a.schedule('k', 1_000, logTo(log, a))).toThrow('schedule is not supported');
		}),
	);

	it('passes over an owner that lacks the feature, with a warning', () =>
		withJobs(async ({ cluster, start, log, warnings }) => {
			const [a] = await start(['a']);
			const [old] = await start(['old'], { extensions: false });
			a.schedule(keyOf(old), 10_000, logTo(log, a));
			await cluster.sleep(10_100 - cluster.now);
			expect([log, warnings]).toEqual([['a 10'], [expect.stringMatching(/^a MESH_SCHEDULE_UNSUPPORTED old cannot/)]]);
		}));
});

describe('a wrong clock', () => {
	const step = (cluster: unknown, name: string, ms: number): void => {
		const { clock } = (cluster as SimCluster).process(name);
		const { wallMs } = clock;
		clock.wallMs = (instant) => wallMs(instant) + ms;
	};

	it.each([60_000, 365 * DAY_MS, -365 * DAY_MS])('on the owner, by %i ms, is reported and outvoted', (clockOffsetMs) =>
		withJobs(async ({ cluster, start, log, warnings }) => {
			const others = await start(['b', 'c']);
			const [a] = await start(['a'], { clockOffsetMs });
			for (const mesh of [a, ...others]) mesh.schedule(keyOf(a), 20_000, logTo(log, mesh));
			await cluster.sleep(70_000);
			expect(log.map((line) => line.replace(/^[bc] /, '')).slice(-3)).toEqual(['20', '40', '60']);
			expect(codes(warnings)).toContain('a MESH_SCHEDULE_CLOCK');
		}),
	);

	it.each([
		[30_000, ['a 10', 'a 20', 'a 30', 'a 40']],
		[DAY_MS, ['a 10', 'a 20', 'a 30', 'a -86350', 'a -86340', 'a -86330']],
	])('that is set back by %i ms is reported, and stops a schedule only briefly', (ms, expected) =>
		withJobs(async ({ cluster, log, warnings }) => {
			const a = await cluster.start({ name: 'a' });
			a.schedule('k', 10_000, logTo(log, a));
			await cluster.sleep(31_000);
			step(cluster, 'a', ms === DAY_MS ? -ms : -ms - 5_000);
			await cluster.sleep(45_000);
			expect([log, codes(warnings)]).toEqual([expected, ['a MESH_SCHEDULE_CLOCK']]);
		}),
	);

	it.each([
		[1_000, 86_399],
		[(after: Date) => new Date((Math.floor(+after / 1_000) + 1) * 1_000), 100],
	])('that is set forward causes one run, for the latest due time %#', (when, skipped) =>
		withJobs(async ({ cluster, log }) => {
			const a = await cluster.start({ name: 'a' });
			a.schedule('k', when, logTo(log, a));
			await cluster.sleep(100);
			step(cluster, 'a', DAY_MS - 1_000);
			await cluster.sleep(1_000);
			expect([log, a.status.dueTimes?.skipped]).toEqual([['a 86400'], skipped]);
		}),
	);
});
