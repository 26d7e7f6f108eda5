// A draining node waits for the scheduled run of another member that needs its vote, and for no other.

import { describe, expect, it } from 'vitest';
import type { Mesh, ScheduledRun } from '../../src/mesh/index.ts';
import type { TestCluster } from '../../src/testing/index.ts';
import { keyOf, withJobs } from '../support/jobs.ts';

const RUN_MS = 8_000;

/** Resolves when the first node, which owns the key, has started a run with a quorum of 2. */
async function startRun(cluster: TestCluster, log: string[], nodes: readonly Mesh[]): Promise<void> {
	const key = keyOf(nodes[0]!);
	const run = async ({ signal }: ScheduledRun): Promise<void> => {
		log.push('starts');
		await cluster.sleep(RUN_MS);
		log.push(signal.aborted ? 'is aborted' : 'completes');
	};
	for (const mesh of nodes) mesh.schedule(key, 10_000, run, { quorum: 2 });
	await cluster.until(() => log.length > 0);
}

/** Resolves to the time that it has taken. */
async function stop(cluster: TestCluster, nodes: readonly Mesh[], options?: { timeoutMs: number }): Promise<number> {
	const startedAt = cluster.now;
	await Promise.all(nodes.map((mesh) => mesh.drain(options).then(() => mesh.leave())));
	return cluster.now - startedAt;
}

describe('a run with a quorum completes', () => {
	it.each([
		['all members', ['a', 'b', 'c'], 3],
		['all other members', ['b', 'c'], 3],
		['members without the schedule', ['b', 'c'], 1],
	])('if %s drain together', (_, names, registeredCount) =>
		withJobs(async ({ cluster, start, log, warnings }) => {
			const nodes = await start(['a', 'b', 'c']);
			await startRun(cluster, log, nodes.slice(0, registeredCount));
			const tookMs = await stop(
				cluster,
				names.map((name) => cluster.node(name)),
			);
			expect([log, warnings]).toEqual([['starts', 'completes'], []]);
			expect(tookMs).toBeLessThan(RUN_MS + 1_000);
		}),
	);

	it('if its voters drain in turn, of which only the last waits', () =>
		withJobs(async ({ cluster, start, log }) => {
			const [a, b, c] = await start(['a', 'b', 'c']);
			await startRun(cluster, log, [a, b, c]);
			expect(await stop(cluster, [b])).toBeLessThan(1_000);
			await stop(cluster, [c]);
			expect(log).toEqual(['starts', 'completes']);
		}));

	it('if all members drain, and its voters never had a weight', () =>
		withJobs(async ({ cluster, start, log }) => {
			const nodes = [...(await start(['a'])), ...(await start(['b', 'c'], { weight: 0 }))];
			await startRun(cluster, log, nodes);
			await stop(cluster, nodes);
			expect(log).toEqual(['starts', 'completes']);
		}));
});

describe('a draining voter', () => {
	it('does not wait if a member that never had a weight keeps the quorum', () =>
		withJobs(async ({ cluster, start, log }) => {
			const [a, b] = await start(['a', 'b']);
			await start(['c'], { weight: 0 });
			await startRun(cluster, log, [a, b]);
			expect(await stop(cluster, [b])).toBeLessThan(1_000);
			await cluster.sleep(RUN_MS);
			expect(log).toEqual(['starts', 'completes']);
		}));

	it('does not wait for a job of own', () =>
		withJobs(async ({ cluster, start, log, work }) => {
			const [a, b] = await start(['a', 'b']);
			for (const mesh of [a, b]) mesh.own(keyOf(a), work('a'), { quorum: 2 });
			await cluster.until(() => log.length > 0);
			expect(await stop(cluster, [b])).toBeLessThan(1_000);
		}));

	it('does not wait for a run that has been aborted', () =>
		withJobs(async ({ cluster, start, log }) => {
			const [a, b] = await start(['a', 'b']);
			const remove = a.schedule(keyOf(a), 10_000, () => log.push('starts') && cluster.sleep(RUN_MS), { quorum: 2 });
			await cluster.until(() => log.length > 0);
			remove();
			expect(await stop(cluster, [b])).toBeLessThan(1_000);
		}));

	it('gives up at its timeout, and neither warning blames the network', () =>
		withJobs(async ({ cluster, start, log, warnings }) => {
			const [a, b] = await start(['a', 'b']);
			await startRun(cluster, log, [a, b]);
			expect(await stop(cluster, [b], { timeoutMs: 2_000 })).toBeLessThan(3_000);
			await cluster.sleep(4_000);
			expect(warnings).toEqual([
				expect.stringMatching(/^b MESH_DRAIN_TIMEOUT .*: a scheduled run on a needs the vote of this node$/),
				expect.stringMatching(/^a MESH_SCHEDULE_ABORTED .*too many members have left/),
			]);
		}));
});
