// A scheduled run whose process ends without an outcome: which member warns, how often, and what the doctor says.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { Doctor } from '../../src/serve/doctor/doctor.ts';
import { asOption } from '../../src/status/index.ts';
import { type NodeOptions, type NodeProcess, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { slowIt } from '../support/slow.ts';

const DUE_AT = '2026-01-01T00:00:05.000Z';
const once = (after: Date): Date | null => (after < new Date(DUE_AT) ? new Date(DUE_AT) : null);
/** Longer than the turns of all members. */
const QUIET_MS = 20_000;

interface Service {
	readonly cluster: TestCluster;
	/** It is half a second into its run. */
	readonly runner: string;
	readonly others: readonly string[];
	/** Node and message of each `MESH_SCHEDULE_LOST`. */
	readonly lost: readonly string[];
	start(name: string): Promise<Mesh>;
}

/** Three members have the schedule. Only the run for `DUE_AT` takes time. */
function withRun(
	test: (service: Service) => Promise<void>,
	when: number | typeof once = once,
	options: Omit<NodeOptions, 'name'> = {},
): Promise<void> {
	const lost: string[] = [];
	let runner: string | undefined;
	const setup = (mesh: Mesh, { sleep }: NodeProcess): unknown =>
		mesh.group({ role: 'worker' }).schedule('invoices', when, ({ dueAt, signal }) => {
			if (dueAt.toISOString() !== DUE_AT) return undefined;
			runner = mesh.name;
			return sleep(10_000, { signal });
		});
	return runCluster(
		{ onWarning: ({ node, code, message }) => code === 'MESH_SCHEDULE_LOST' && lost.push(`${node} ${message}`) },
		async (cluster) => {
			const start = (name: string): Promise<Mesh> =>
				cluster.start({ name, tags: { role: 'worker' }, ...options }, setup);
			const names = ['a', 'b', 'c'];
			for (const name of names) await start(name);
			await cluster.until(() => runner);
			await cluster.sleep(500);
			await test({ cluster, runner: runner!, others: names.filter((name) => name !== runner), lost, start });
		},
	);
}

async function doctor(mesh: Mesh): Promise<string> {
	const report = await new Doctor({ mesh, formatSetting: asOption, noNetwork: undefined }).examine({ only: ['jobs'] });
	return `${report.checks[0]!.result}: ${report.checks[0]!.text}`;
}

describe('a run whose process is killed', () => {
	it.each(['kill', 'vanish', 'restart'] as const)(
		'by %s has one warning of a survivor, and every doctor reports it',
		(end) =>
			withRun(async ({ cluster, runner, others, lost }) => {
				await cluster[end](runner);
				await cluster.sleep(QUIET_MS);
				expect(lost).toEqual([
					expect.stringMatching(`^[${others}] the run for ${DUE_AT} of the job invoices .*: ${runner} `),
				]);
				for (const mesh of cluster.nodes)
					expect(await doctor(mesh)).toBe(`warn: invoices: the run for ${DUE_AT} on ${runner} has an unknown outcome`);
			}),
	);

	it('is not reported again by the processes of a later deploy, whose doctors still know it', () =>
		withRun(async ({ cluster, runner, others, lost, start }) => {
			cluster.kill(runner);
			await cluster.until(() => lost.length > 0);
			for (const name of others) {
				await (await start(`new-${name}`)).ready();
				await cluster.node(name).leave();
			}
			await cluster.sleep(QUIET_MS);
			expect(lost).toHaveLength(1);
			expect(await doctor(cluster.nodes[0]!)).toMatch(/^warn/);
		}));

	it('is reported by the next member if the first is killed too', () =>
		withRun(async ({ cluster, runner, lost }) => {
			const [, first, second] = cluster.node(runner).ring.owners('invoices', 3);
			cluster.kill(runner);
			await cluster.until(() => cluster.node(first!).member(runner)?.state === 'dead');
			cluster.kill(first!);
			await cluster.sleep(QUIET_MS);
			expect(lost).toEqual([expect.stringMatching(`^${second} `)]);
		}));

	it('is reported by a member that leaves before its turn', () =>
		withRun(async ({ cluster, runner, others, lost }) => {
			cluster.kill(runner);
			await cluster.until(() => others.every((name) => cluster.node(name).member(runner)?.state === 'dead'));
			await cluster.sleep(500);
			for (const name of others) await cluster.node(name).leave();
			expect(lost).toHaveLength(1);
		}));

	slowIt('is reported although later runs have replaced it in the list, and then the doctor passes', () =>
		withRun(async ({ cluster, runner, lost }) => {
			cluster.kill(runner);
			await cluster.until(() => lost.length > 0);
			expect(lost).toEqual([expect.stringContaining(DUE_AT)]);
			expect(JSON.stringify(cluster.nodes[0]!.status.jobs![0]!.schedule!.runs)).not.toContain(DUE_AT);
			expect(await doctor(cluster.nodes[0]!)).toMatch(/^pass/);
		}, 250),
	);

	it('is reported if its member had left the group', () =>
		withRun(async ({ cluster, runner, lost }) => {
			await cluster.node(runner).setTags({});
			await cluster.sleep(2_000);
			cluster.vanish(runner);
			await cluster.sleep(QUIET_MS);
			expect(lost).toHaveLength(1);
		}));

	it('has one warning among busy survivors', () =>
		withRun(async ({ cluster, runner, others, lost }) => {
			for (const name of others) cluster.busy(name, { turnMs: 100 });
			cluster.kill(runner);
			await cluster.sleep(2 * QUIET_MS);
			expect(lost).toHaveLength(1);
		}));

	it('is not hidden from the doctor by a schedule that has thrown', () =>
		withRun(async ({ cluster, runner, others }) => {
			cluster.kill(runner);
			const mesh = cluster.node(others[0]!);
			mesh.schedule('monthly', 10_000, () => Promise.reject(new Error('disk full')));
			await cluster.sleep(QUIET_MS);
			expect(await doctor(mesh)).toMatch(/^fail: .*disk full.*; invoices: the run .* has an unknown outcome$/);
		}));
});

describe('a run is not lost', () => {
	it.each(['leave', 'close'] as const)('if its member reports the abort by %s', (end) =>
		withRun(async ({ cluster, runner, lost }) => {
			await cluster.node(runner)[end]();
			await cluster.restart(runner);
			await cluster.sleep(QUIET_MS);
			expect(lost).toEqual([]);
		}),
	);

	it('if its member returns soon after it was declared dead', () =>
		withRun(async ({ cluster, runner, others, lost }) => {
			cluster.pause(runner);
			await cluster.until(() => others.every((name) => cluster.node(name).member(runner)?.state === 'dead'));
			await cluster.sleep(500);
			cluster.resume(runner);
			await cluster.sleep(QUIET_MS);
			expect(lost).toEqual([]);
		}));

	it('if another member knows its outcome', () =>
		withRun(
			async ({ cluster, runner, lost }) => {
				const [, uninformed] = cluster.node(runner).ring.owners('invoices', 2);
				await cluster.sleep(9_000);
				cluster.partition(runner, uninformed!);
				await cluster.sleep(1_000);
				cluster.kill(runner);
				await cluster.sleep(QUIET_MS);
				expect([lost, await doctor(cluster.node(uninformed!))]).toEqual([[], expect.stringContaining('completed')]);
			},
			once,
			{ suspicionTimeoutMs: 3_000 },
		));

	it('for the doctor once its outcome has arrived after a partition', () =>
		withRun(async ({ cluster, runner, others, lost }) => {
			const heal = cluster.partition(runner, others);
			await cluster.until(() => lost.length > 0);
			heal();
			await cluster.sleep(QUIET_MS);
			for (const mesh of cluster.nodes) expect(await doctor(mesh)).toMatch(/^pass: .* completed/);
		}));
});
