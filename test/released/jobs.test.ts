// Jobs in a cluster of released and current members.

import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Mesh, MeshOptions } from '../../src/mesh/index.ts';
import { repository } from '../package/installed.ts';
import { keyOf } from '../support/jobs.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { release } from './release-build.ts';

const OPTIONS = { suspicionTimeoutMs: 10_000 };
/** How long an aborted run continues. Longer than an owner waits when no other member runs the job. */
const CLEAN_UP_MS = 2_500;

describe.each([
	['released to current', release, repository],
	['current to released', repository, release],
])('a job that moves from %s', (_, firstBuild, secondBuild) => {
	let first: Mesh;
	let second: Mesh;
	beforeEach(async () => {
		first = await start('first', OPTIONS, await createMeshOf(firstBuild));
		second = await start('second', { ...OPTIONS, seeds: [at(first)] }, await createMeshOf(secondBuild));
		await agree([first, second], 'first second');
	});

	// With a quorum of two, each build needs the vote of the other.
	it('gets the votes of both builds, and starts only after the previous run has ended', async () => {
		const log: string[] = [];
		const key = keyOf(first);
		for (const mesh of [first, second]) {
			const run = async (signal: AbortSignal): Promise<void> => {
				log.push(`${mesh.name} starts`);
				await once(signal, 'abort');
				await setTimeout(CLEAN_UP_MS);
				log.push(`${mesh.name} ends`);
			};
			mesh.own(key, run, { quorum: 2 });
		}
		await until('the first run starts', () => log.length > 0, 40_000);
		await first.setTags({ w: '0' });
		await until('the second run starts', () => log.includes('second starts'), 40_000);
		expect(log).toEqual(['first starts', 'first ends', 'second starts']);
		for (const { status } of [first, second]) expect(status.counters.rejected).toEqual({});
	});
});

it('a released member hands a schedule to a current member and takes it back, and no due time runs twice', async () => {
	const warnings: string[] = [];
	const options: MeshOptions = { ...OPTIONS, onWarning: ({ code }) => warnings.push(code) };
	const old = await start('old', options, await createMeshOf(release));
	const current = await start('current', { ...options, seeds: [at(old)] });
	await agree([old, current], 'current old');
	const key = keyOf(old);
	const runs: { name: string; dueAt: number }[] = [];
	for (const mesh of [old, current])
		mesh.schedule(key, 500, ({ dueAt }) => runs.push({ name: mesh.name, dueAt: dueAt.getTime() }));
	for (const [weight, runner] of [
		[1, 'old'],
		[0, 'current'],
		[1, 'old'],
	] as const) {
		await old.setWeight(weight);
		await until(`${runner} runs it`, () => runs.at(-1)?.name === runner);
	}
	const dueTimes = runs.map(({ dueAt }) => dueAt);
	expect(dueTimes).toEqual([...new Set(dueTimes)].sort((a, b) => a - b));
	expect(warnings).not.toContain('MESH_SCHEDULE_UNSUPPORTED');
	for (const { status } of [old, current]) expect(status.counters.rejected).toEqual({});
});
