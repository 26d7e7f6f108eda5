// Jobs in a cluster of released and current members.

import { expect, it } from 'vitest';
import { keyOf } from '../support/jobs.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { describeReleases } from './release-build.ts';
import { LATER_RELEASES } from './releases.ts';

const OPTIONS = { suspicionTimeoutMs: 10_000 };

await describeReleases(({ directory }) => {
	it('takes over a job and wins a quorum without any message to the released member', async () => {
		const old = await start('old', OPTIONS, await createMeshOf(directory));
		const topics: string[] = [];
		for (const method of ['subscribe', 'handle'] as const) old[method]('*', ({ topic }) => topics.push(topic));
		const a = await start('a', { ...OPTIONS, seeds: [at(old)] });
		const b = await start('b', { ...OPTIONS, seeds: [at(old)] });
		await agree([old, a, b], 'a b old');
		const runners: string[] = [];
		for (const mesh of [old, a, b]) mesh.own(keyOf(old), () => runners.push(mesh.name));
		await until('the released member runs the job', () => runners.length === 1);
		await old.setTags({ w: '0' });
		await until('the job has moved', () => runners.length === 2);
		await new Promise((resolve) => {
			for (const mesh of [a, b]) mesh.own('invoices', resolve, { quorum: 2 });
		});
		expect(runners).toEqual(['old', expect.stringMatching(/^[ab]$/)]);
		expect(topics).toEqual([]);
		expect(old.status.counters.traffic.user.packetsReceived).toBe(0);
	});
}, LATER_RELEASES);
