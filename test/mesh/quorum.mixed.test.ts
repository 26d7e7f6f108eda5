// Jobs with a quorum: timing, warnings and rejected configurations. test/api searches for overlapping runs.

import { expect, it } from 'vitest';
import { keyOf, withJobs } from '../support/jobs.ts';
import { casesOfSuite } from '../support/slow.ts';

const quorum = 2;
const tags = { role: 'worker' };

it('moves a job to the majority side of a partition', () =>
	withJobs(async ({ cluster, start, log, work, warnings }) => {
		const nodes = await start(['a', 'b', 'c']);
		for (const mesh of nodes) mesh.own(keyOf(nodes[0]), work(mesh.name === 'a' ? 'a' : 'other', 2_000), { quorum });
		await cluster.sleep(10_000);
		cluster.link('a', ['b', 'c'], { loss: 1, tcp: 'reset' });
		await cluster.until(() => nodes[1].member('a')?.state === 'dead', { timeoutMs: 2_000 });
		await cluster.until(() => warnings.length > 0);
		expect(log).toEqual(['a starts', 'a aborts', 'a ends', 'other starts']);
		expect(warnings).toEqual([
			expect.stringMatching(/^a MESH_JOB_NOT_RUNNING.* needs 2 voting members, and the cluster has 1/),
		]);
		expect(nodes[0].status.jobs).toMatchObject([{ state: 'waiting', reason: 'group-too-small', quorum }]);
	}));

it.each(
	casesOfSuite([
		['leave', 0],
		['leave', 2_500],
		['setTags', 20_000],
	] as const),
)('returns the votes after %s when the run ends after %i ms', (change, endsMs) =>
	withJobs(async ({ cluster, start, log, work }) => {
		const nodes = await start(['a', 'b', 'c'], { tags });
		for (const mesh of nodes) mesh.group(tags).own(keyOf(nodes[0]), work(mesh.name, endsMs), { quorum });
		await cluster.sleep(8_000);
		void nodes[0][change]({});
		await cluster.until(() => log.includes('a ends'));
		expect(log).toEqual(['a starts', 'a aborts', 'a ends']);
		await cluster.until(() => log.length === 4, { timeoutMs: 400 });
	}),
);

it.each([0.5, 1, 2])('held() follows a clock with the rate %d during a stall, and stays false', (clockRate) =>
	withJobs(async ({ cluster }) => {
		const a = await cluster.start({ name: 'a', clockRate });
		const [signal, held] = await new Promise<[AbortSignal, () => boolean]>((resolve) =>
			a.own('k', (...args) => resolve(args), { quorum: 1 }),
		);
		cluster.pause('a');
		await cluster.sleep(2_990 / clockRate);
		expect(held()).toBe(true);
		await cluster.sleep(20 / clockRate);
		expect([held(), signal.aborted]).toEqual([false, false]);
		cluster.resume('a');
		await cluster.sleep(2_000);
		expect([held(), signal.aborted]).toEqual([false, true]);
	}),
);

it('does not count members that have just entered the group by their tags', () =>
	withJobs(async ({ cluster, start, log, work }) => {
		const [a, b] = await start(['a', 'b'], { tags });
		const spares = await start(['c', 'd']);
		for (const mesh of [a, ...spares])
			mesh.group(tags).own(keyOf(a), work(mesh === a ? 'a' : 'other', 2_000), { quorum });
		await cluster.sleep(10_000);
		cluster.link('a', ['b', 'c', 'd'], { loss: 1, tcp: 'reset' });
		await b.setTags({});
		await Promise.all(spares.map((mesh) => mesh.setTags(tags)));
		await cluster.until(() => log.includes('other starts'));
		expect(log).toEqual(['a starts', 'a aborts', 'a ends', 'other starts']);
	}));

it('delays the readiness only of a starting node that uses a quorum', () =>
	withJobs(async ({ cluster, start, work }) => {
		const [a] = await start(['a']);
		a.own('k', work('a'), { quorum });
		const b = await cluster.start({ name: 'b' }, (mesh) => mesh.own('k', work('b'), { quorum }));
		const c = await cluster.start({ name: 'c' }, (mesh) => mesh.own('other', work('c')));
		await cluster.sleep(2_000);
		expect([a, b, c].map(({ readiness }) => readiness.reasons)).toEqual([
			[],
			['This node cannot vote for jobs yet.'],
			[],
		]);
		await b.ready();
		expect(Math.round(cluster.now / 1_000)).toBe(5);
	}));

it('is invisible to listeners and counters of messages, and ignores busy subscribers', () =>
	withJobs(async ({ cluster, start, log, work }) => {
		const [a, b] = await start(['a', 'b']);
		for (const mesh of [a, b])
			for (const method of ['subscribe', 'handle'] as const)
				mesh[method]('*', ({ topic }) => (topic === 'slow' ? cluster.sleep(60_000) : log.push(topic)));
		a.own(keyOf(a), work('a'), { quorum });
		await cluster.sleep(8_000);
		expect(a.status.counters.messages).toMatchObject({ received: 0, delivered: 0, lost: 0 });
		for (let i = 0; i < 1_500; i++) void a.publish('slow');
		await cluster.sleep(10_000);
		expect(log).toEqual(['a starts']);
	}));

it.each([
	[['c', 'd'], {}, 'quorum 2 is not a majority of the 4 members of the cluster; use a quorum of at least 3'],
	[['c'], { extensions: false }, 'c cannot vote'],
])('warns once when %j join with %j', (names, options, text) =>
	withJobs(async ({ cluster, start, work, warnings }) => {
		const [a] = await start(['a', 'b']);
		a.own('k', work('a'), { quorum });
		await start(names, options);
		await cluster.sleep(8_000);
		expect(warnings.filter((line) => line.includes('MESH_QUORUM_UNSAFE'))).toEqual([expect.stringContaining(text)]);
	}),
);

it.each([{ compat: 'serf' }, { extensions: false }] as const)('is rejected with %j', (options) =>
	withJobs(async ({ start, work }) => {
		const [a] = await start(['a'], options);
		expect(() => a.own('k', work('a'), { quorum })).toThrow('quorum: 2 is not supported');
	}),
);
