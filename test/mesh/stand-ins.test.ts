// Where a job of `own` runs if its owner lacks it, has stopped it, or fails.

import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import type { JobOptions, Mesh } from '../../src/mesh/index.ts';
import type { TestCluster } from '../../src/testing/index.ts';
import { withJobs } from '../support/jobs.ts';

const KEY = 'orders';

/** A job that works on each member until it is aborted there, or the member loses its database. */
function serviceOf(cluster: TestCluster, options?: JobOptions, failsAfterMs = 0) {
	const service = {
		broken: new Set<string>(),
		active: new Set<string>(),
		working: new Set<string>(),
		starts: [] as string[],
		overlaps: 0,
		register: (mesh: Mesh) => mesh.own(KEY, (signal) => run(mesh.name, signal), options),
	};
	async function run(name: string, signal: AbortSignal): Promise<void> {
		service.starts.push(name);
		if (service.active.add(name).size > 1) service.overlaps++;
		for (; !signal.aborted && !service.broken.has(name); await cluster.sleep(50)) service.working.add(name);
		service.working.delete(name);
		if (!signal.aborted) await cluster.sleep(failsAfterMs);
		service.active.delete(name);
		if (!signal.aborted) throw new Error('no database');
	}
	return service;
}

function inRingOrder(cluster: TestCluster): [Mesh, Mesh, Mesh, Mesh] {
	return cluster.nodes[0]!.ring.owners(KEY, 99).map((name) => cluster.node(name)) as never;
}

const jobOf = (mesh: Mesh) => mesh.status.jobs![0]!;

describe.each([undefined, 3])('with quorum %s', (quorum) => {
	it('a job runs on the first member that has it, and returns to each earlier one that registers it', () =>
		withJobs(async ({ cluster, start, warnings }) => {
			await start(['a', 'b', 'c', 'd']);
			const [first, second, third, fourth] = inRingOrder(cluster);
			const service = serviceOf(cluster, { quorum });
			for (const mesh of [third, fourth]) service.register(mesh);
			await cluster.sleep(7_000);
			for (const mesh of [third, fourth])
				expect(jobOf(mesh)).toMatchObject({
					owner: first.name,
					standIn: { member: third.name, reason: 'not-registered' },
				});
			await cluster.sleep(60_000);
			for (const mesh of [second, first]) {
				service.register(mesh);
				await cluster.until(() => service.working.has(mesh.name), { timeoutMs: 7_000 });
			}
			await cluster.sleep(30_000);
			expect(service).toMatchObject({ starts: [third.name, second.name, first.name], overlaps: 0 });
			expect(cluster.nodes.filter((mesh) => jobOf(mesh).standIn)).toEqual([]);
			expect(warnings).toEqual([]);
		}));

	it('a failing job works on the next member that has it, and returns when its owner recovers', () =>
		withJobs(async ({ cluster, start }) => {
			await start(['a', 'b', 'c', 'd']);
			const [first, , third, fourth] = inRingOrder(cluster);
			const service = serviceOf(cluster, { quorum });
			for (const mesh of [first, third, fourth]) service.register(mesh);
			await cluster.sleep(10_000);
			service.broken.add(first.name);
			await cluster.until(() => service.working.has(third.name), { timeoutMs: 1_500 });
			await cluster.sleep(40_000);
			for (const mesh of [first, third, fourth])
				expect(jobOf(mesh)).toMatchObject({
					standIn: { member: third.name, reason: 'retry' },
					failure: { member: first.name },
				});
			service.broken.clear();
			await cluster.until(() => service.working.has(first.name), { timeoutMs: 30_000 });
			await cluster.sleep(1_100);
			for (const mesh of [first, third, fourth]) expect(Object.keys(jobOf(mesh))).not.toContain('downSince');
			expect([new Set(service.starts), service.overlaps]).toEqual([new Set([first.name, third.name]), 0]);
		}));

	it('a job that fails everywhere is tried by two members, equally often, and shows no stand-in', () =>
		withJobs(async ({ cluster, start }) => {
			const nodes = await start(['a', 'b', 'c', 'd']);
			const [first, second] = inRingOrder(cluster);
			const service = serviceOf(cluster, { quorum });
			for (const { name } of nodes) service.broken.add(name);
			for (const mesh of nodes) service.register(mesh);
			await cluster.sleep(140_000);
			const attempts = ({ name }: Mesh): number => service.starts.filter((each) => each === name).length;
			expect([attempts(first), attempts(second), service.starts.length]).toEqual([9, 9, 18]);
			for (const mesh of nodes)
				expect([jobOf(mesh).failure?.member, jobOf(mesh).standIn]).toEqual([first.name, undefined]);
		}));
});

describe('a loan', () => {
	it.each(['drain', 'leave', 'kill', 'restart'] as const)('goes on after a %s of the stand-in', (end) =>
		withJobs(async ({ cluster }) => {
			const service = serviceOf(cluster);
			for (const name of 'abcd') await cluster.start({ name }, service.register);
			await cluster.sleep(3_000);
			const [first, second, third] = inRingOrder(cluster);
			service.broken.add(first.name);
			await cluster.sleep(33_000);
			service.starts.length = 0;
			await (end === 'drain' || end === 'leave' ? second[end]() : cluster[end](second.name));
			await cluster.until(() => service.starts.length > 0, { timeoutMs: end === 'restart' ? 6_500 : 1_500 });
			expect(service.starts).toEqual([end === 'restart' ? second.name : third.name]);
		}),
	);

	it('ends when the owner stops the job', () =>
		withJobs(async ({ cluster, start }) => {
			await start(['a', 'b', 'c']);
			const service = serviceOf(cluster);
			const [stop] = inRingOrder(cluster).map(service.register);
			service.broken.add(inRingOrder(cluster)[0].name);
			await cluster.sleep(20_000);
			expect(service.working.size).toBe(1);
			stop!();
			await cluster.until(() => service.active.size === 0, { timeoutMs: 100 });
			service.starts.length = 0;
			await cluster.sleep(60_000);
			expect(service.starts).toEqual([]);
		}));

	it('is not given if a second function with the same key works', () =>
		withJobs(async ({ cluster, start }) => {
			await start(['a', 'b']);
			const [failing, working] = [serviceOf(cluster), serviceOf(cluster)];
			const [first] = inRingOrder(cluster);
			failing.broken.add(first.name);
			for (const mesh of cluster.nodes) for (const service of [failing, working]) service.register(mesh);
			await cluster.sleep(130_000);
			expect(working.starts).toEqual([first.name]);
		}));

	it('is not given with retry: false', () =>
		withJobs(async ({ cluster, start }) => {
			const nodes = await start(['a', 'b']);
			const service = serviceOf(cluster, { retry: false });
			service.broken.add(inRingOrder(cluster)[0].name);
			for (const mesh of nodes) service.register(mesh);
			await cluster.sleep(60_000);
			expect(service.starts).toHaveLength(1);
		}));
});

it.each([1_000, 5_000, 25_000])('a job stays down while its attempts fail after %i ms', (failsAfterMs) =>
	withJobs(async ({ cluster, start }) => {
		const nodes = await start(['a', 'b']);
		const service = serviceOf(cluster, {}, failsAfterMs);
		for (const mesh of nodes) service.register(mesh);
		for (const { name } of nodes) service.broken.add(name);
		await cluster.until(() => nodes.every((mesh) => jobOf(mesh).downSince), { timeoutMs: 200_000 });
		for (let i = 0; i < 200; i++, await cluster.sleep(1_000))
			expect(nodes.filter((mesh) => jobOf(mesh).downSince)).toHaveLength(2);
	}),
);

describe('a job that was stopped on its owner', () => {
	it('does not start on a member that registers it later', () =>
		withJobs(async ({ cluster, start }) => {
			await start(['a', 'b']);
			const [first, second] = inRingOrder(cluster);
			const service = serviceOf(cluster);
			const stop = service.register(first);
			await cluster.sleep(2_000);
			stop();
			await cluster.sleep(1_000);
			service.register(second);
			await cluster.sleep(60_000);
			expect(service.starts).toEqual([first.name]);
			expect(jobOf(second)).toMatchObject({ state: 'waiting', reason: 'not-registered' });
		}));

	it('stays with that owner if the next member has stopped it too', () =>
		withJobs(async ({ cluster, start }) => {
			await start(['a', 'b', 'c', 'd']);
			const [first, second, third, fourth] = inRingOrder(cluster);
			const starts: string[] = [];
			const runOnce = (mesh: Mesh): void => {
				const stop = mesh.own(KEY, async () => {
					starts.push(mesh.name);
					await cluster.sleep(0);
					stop();
				});
			};
			await first.leave();
			for (const mesh of [second, third, fourth]) runOnce(mesh);
			await cluster.sleep(20_000);
			runOnce(await cluster.restart(first.name));
			await cluster.sleep(15_000);
			for (let seconds = 0; seconds < 60; seconds++) {
				expect(jobOf(fourth).detail).toBe(`the owner ${first.name} has not registered the key`);
				await cluster.sleep(1_000);
			}
			expect(starts).toEqual([second.name, first.name]);
		}));

	it('does not start elsewhere after a suspicion of the owner, but when the key moves', () =>
		withJobs(async ({ cluster, start }) => {
			await start(['a', 'b', 'c']);
			const [first, second] = inRingOrder(cluster);
			const service = serviceOf(cluster);
			const [stop] = inRingOrder(cluster).map(service.register);
			await cluster.sleep(2_000);
			stop!();
			cluster.pause(first.name);
			await cluster.until(() => second.member(first.name)?.state === 'suspect');
			cluster.resume(first.name);
			await cluster.sleep(60_000);
			expect(service.starts).toEqual([first.name]);
			await first.leave();
			await cluster.until(() => service.working.has(second.name), { timeoutMs: 1_100 });
		}));
});

describe('a planned move', () => {
	const changes = {
		drain: (mesh: Mesh) => mesh.drain(),
		leave: (mesh: Mesh) => mesh.leave(),
		'change of tags': (mesh: Mesh) => mesh.setTags({}),
	};

	it.each(Object.entries(changes).flatMap((change) => [0, 600, 2_000].map((ms) => [...change, ms] as const)))(
		'by a %s idles a job only for a few round trips (%#)',
		(_, change, endsMs) =>
			withJobs(async ({ cluster, start, log, work }) => {
				const tags = { role: 'worker' };
				for (const mesh of await start(['a', 'b', 'c'], { tags })) mesh.group(tags).own(KEY, work(mesh.name, endsMs));
				await cluster.sleep(3_000);
				void change(inRingOrder(cluster)[0]);
				await cluster.until(() => log.length >= 3);
				await cluster.until(() => log.length === 4, { timeoutMs: 50 });
				expect(log.map((line) => line.slice(2))).toEqual(['starts', 'aborts', 'ends', 'starts']);
			}),
	);

	it.each(['drain', 'leave'] as const)('of many jobs by a %s reports their ends together, and soon', (change) =>
		withJobs(async ({ cluster, start }) => {
			const [a, b] = await start(['a', 'b']);
			const endedAt = new Map<number, number>();
			const startedAt = new Map<number, number>();
			async function run(i: number, signal: AbortSignal): Promise<void> {
				if (endedAt.has(i)) startedAt.set(i, cluster.now);
				await once(signal, 'abort');
				await cluster.sleep(i);
				endedAt.set(i, cluster.now);
			}
			for (const mesh of [a!, b!]) for (let i = 0; i < 1_000; i++) mesh.own(`job-${i}`, (signal) => run(i, signal));
			await cluster.sleep(3_000);
			void a![change]();
			await cluster.sleep(2_000);
			expect(endedAt.size).toBeGreaterThan(400);
			expect(startedAt.size).toBe(endedAt.size);
			expect(new Set(startedAt.values()).size).toBeLessThan(100);
			// Without a drain, the keys move only with the leave, which waits for the last run.
			const movedAt = change === 'leave' ? Math.max(...endedAt.values()) : 0;
			for (const [i, at] of endedAt) expect(startedAt.get(i)! - Math.max(at, movedAt)).toBeLessThan(100);
		}),
	);

	it('waits for a slow run on a member that has left the group', () =>
		withJobs(async ({ cluster, start, log, work }) => {
			const tags = { role: 'worker' };
			for (const mesh of await start(['a', 'b'], { tags })) mesh.group(tags).own(KEY, work(mesh.name, 15_000));
			await cluster.sleep(3_000);
			await inRingOrder(cluster)[0].setTags({});
			await cluster.sleep(16_000);
			expect(log.map((line) => line.slice(2))).toEqual(['starts', 'aborts', 'ends', 'starts']);
		}));
});

describe('the warnings of failed attempts', () => {
	/** Runs 30 jobs on one node through an outage of 4 s. */
	const outage = (errorOf: (key: number) => string, check: (warnings: string[]) => void): Promise<void> =>
		withJobs(async ({ cluster, start, warnings }) => {
			const [a] = await start(['a']);
			for (let key = 0; key < 30; key++)
				a.own(key, (signal) => (cluster.now < 5_000 ? Promise.reject(new Error(errorOf(key))) : once(signal, 'abort')));
			await cluster.sleep(60_000);
			check(warnings);
		});

	it('are one for the first job, and a summary for the others', () =>
		outage(
			() => 'no database',
			(warnings) =>
				expect(warnings).toEqual([
					expect.stringMatching(/the key 0 failed and restarts in 1 s.*no database/s),
					expect.stringMatching(/MESH_LISTENER_FAILED.* the jobs 1, 2, .* 89 times in all.*no database/s),
				]),
		));

	it('show another error at once', () =>
		outage(
			(key) => (key === 20 ? 'bad row' : 'no database'),
			(warnings) => expect(warnings[1]).toMatch(/the key 20 failed.*bad row/s),
		));

	it('are few even if each error has its own text', () =>
		outage(
			(key) => `no database for ${key}`,
			(warnings) => expect(warnings).toHaveLength(6),
		));
});
