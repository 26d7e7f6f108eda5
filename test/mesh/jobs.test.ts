// Jobs without a quorum: when they start, abort and restart, and what a node reports about them.

import { describe, expect, it } from 'vitest';
import { metricsText } from '../../src/exports/metrics.ts';
import { keyOf, withJobs } from '../support/jobs.ts';

const WORKER = { role: 'worker' };

const fail = (): never => {
	throw new Error('the database is down');
};

describe('a job', () => {
	it('starts once the key was held for a second, and is repeated only after the key came back', () =>
		withJobs(async ({ cluster }) => {
			const a = await cluster.start({ name: 'a' });
			const calls: unknown[][] = [];
			a.own('k', (...args) => calls.push(args));
			await cluster.sleep(900);
			for (const w of ['0', '1']) await a.setTags({ w });
			await cluster.sleep(990);
			expect(calls).toEqual([]);
			await cluster.sleep(60_000);
			expect(calls).toEqual([[expect.objectContaining({ aborted: false })]]);
			expect(a.status.jobs).toMatchObject([{ state: 'finished' }]);
			for (const w of ['0', '1']) await a.setTags({ w });
			await cluster.until(() => calls.length === 2, { timeoutMs: 1_010 });
		}));

	it('waits for a stopped run with an equal key, and is removed for good', () =>
		withJobs(async ({ cluster, log, work }) => {
			const a = await cluster.start({ name: 'a' });
			const stop = a.own(42, work('first', 10_000));
			await cluster.until(() => log.length > 0);
			stop();
			a.own(Buffer.from('42'), work('second'));
			expect(a.status.jobs).toMatchObject([{ state: 'stopping' }, { key: '3432', reason: 'hand-over' }]);
			await cluster.sleep(20_000);
			expect(log).toEqual(['first starts', 'first aborts', 'first ends', 'second starts']);
		}));

	it('with retry: false stops with a warning if it throws, except for the AbortError of its signal', () =>
		withJobs(async ({ cluster, warnings }) => {
			const a = await cluster.start({ name: 'a' }, (mesh, { sleep }) =>
				mesh.own('k', (signal) => sleep(1e6, { signal })),
			);
			a.own('mail', fail, { retry: false });
			await cluster.sleep(60_000);
			expect(a.status.jobs).toMatchObject([{ state: 'running' }, { state: 'failed', detail: 'the database is down' }]);
			await a.leave();
			expect(warnings).toEqual([
				expect.stringMatching(/MESH_LISTENER_FAILED.* mail failed and has stopped; .*retry: false/),
			]);
		}));

	it('restarts with back-off and a new signal, until it is stopped', () =>
		withJobs(async ({ cluster }) => {
			const a = await cluster.start({ name: 'a' });
			const runs = new Map<AbortSignal, number>();
			const stop = a.own('k', (signal) => runs.set(signal, Math.round(cluster.now / 1_000)) && fail());
			await cluster.sleep(100_000);
			expect(a.status.jobs).toMatchObject([{ state: 'waiting', reason: 'retry' }]);
			stop();
			await cluster.sleep(60_000);
			expect([...runs.values()]).toEqual([1, 2, 4, 8, 16, 32, 62, 92]);
			expect([...runs.keys()].every(({ aborted }) => aborted)).toBe(true);
		}));

	it('is not registered with invalid arguments', () =>
		withJobs(async ({ cluster }) => {
			const a = await cluster.start({ name: 'a' });
			expect(() => a.own('k', 7 as never)).toThrow('own: 7 is not a function');
			expect(() => a.own(undefined as never, fail)).toThrow('key: undefined is not');
			for (const [options, message] of [
				[3, 'own: 3 is not an object'],
				[{ qorum: 3 }, 'own: unknown option "qorum"'],
				[{ retry: 3 }, 'retry: 3 is not'],
				[{ quorum: '3' }, "quorum: '3' is not a number"],
				[{ quorum: 0 }, 'quorum: 0 is not a whole number'],
				[{ quorum: 2.5 }, 'quorum: 2.5 is not a whole number'],
			] as const)
				expect(() => a.own('k', fail, options as never)).toThrow(message);
			expect(a.status.jobs).toBeUndefined();
		}));
});

describe('hand-over', () => {
	it.each([
		['waits for the previous run', {}, 2_500, 2_500],
		['waits for a slow run whose member responds', {}, 19_000, 19_000],
		['warns and starts after 20 s', {}, 60_000, 20_000],
		['takes a second in a Serf cluster', { compat: 'serf' }, 2_500, 1_000],
		['takes a second without extensions', { extensions: false }, 2_500, 1_000],
	] as const)('%s', (_, options, endsMs, startsMs) =>
		withJobs(async ({ cluster, start, log, work, warnings }) => {
			const [a, b] = await start(['a', 'b'], options);
			for (const mesh of [a, b]) mesh.own(keyOf(a), work(mesh.name, endsMs));
			await cluster.until(() => log.length > 0);
			void a.setTags({ w: '0' });
			await cluster.sleep(startsMs - 1);
			expect(log).toEqual(['a starts', 'a aborts']);
			await cluster.until(() => log.includes('b starts'), { timeoutMs: 400 });
			expect(warnings).toEqual(
				endsMs > 20_000 ? [expect.stringMatching(/^b MESH_JOB_OVERLAP.* although a did not/)] : [],
			);
		}),
	);

	it('waits for a stopped run whose node then leaves the group', () =>
		withJobs(async ({ cluster, start, log, work }) => {
			const [a, b] = await start(['a', 'b'], { tags: WORKER });
			const [stop] = [a, b].map((mesh) => mesh.group(WORKER).own(keyOf(a), work(mesh.name, 2_500)));
			await cluster.until(() => log.length > 0);
			stop!();
			await a.setTags({ role: 'api' });
			await cluster.until(() => log.includes('b starts'));
			expect(log).toEqual(['a starts', 'a aborts', 'a ends', 'b starts']);
		}));

	it('waits for an overtaken run whose node then leaves the group', () =>
		withJobs(async ({ cluster, start, log, work }) => {
			const [a, b] = await start(['a', 'b'], { tags: WORKER });
			a.group(WORKER).own(keyOf(a), work('a', 2_500));
			b.group(WORKER).own(keyOf(a), work('b'));
			await cluster.until(() => log.length > 0);
			cluster.partition('a', 'b');
			await cluster.until(() => log.includes('b starts'));
			cluster.heal();
			await cluster.until(() => log.includes('a aborts'));
			log.length = 0;
			await a.setTags({ role: 'api' });
			await cluster.until(() => log.includes('b starts'));
			expect(log).toEqual(['a ends', 'b starts']);
		}));

	it.each([
		['pause', {}],
		['pause', { compat: 'serf' }],
		['partition', {}],
	] as const)('restarts a run that was overtaken during a %s, with %o', (fault, options) =>
		withJobs(async ({ cluster, start, log, work }) => {
			const nodes = await start(['a', 'b', 'c'], options);
			for (const mesh of nodes) mesh.own(keyOf(nodes[0]), work(mesh.name === 'a' ? 'a' : 'other'));
			await cluster.until(() => log.length > 0);
			cluster[fault]('a', ['b', 'c']);
			await cluster.until(() => log.includes('other starts'));
			cluster.resume('a');
			cluster.heal();
			await cluster.sleep(15_000);
			expect(log.filter((line) => line.startsWith('a '))).toEqual(['a starts', 'a aborts', 'a ends', 'a starts']);
			expect(log.at(-1)).toBe('a starts');
		}),
	);

	it('does not happen after a short pause', () =>
		withJobs(async ({ cluster, start, log, work }) => {
			const [a, b] = await start(['a', 'b']);
			for (const mesh of [a, b]) mesh.own(keyOf(a), work(mesh.name));
			await cluster.until(() => log.length > 0);
			cluster.pause('a');
			await cluster.sleep(2_000);
			cluster.resume('a');
			await cluster.sleep(10_000);
			expect(log).toEqual(['a starts']);
		}));
});

describe('a node', () => {
	it('reports once that a job runs nowhere', () =>
		withJobs(async ({ cluster, start, work, warnings }) => {
			const [a] = await start(['a'], { weight: 0 });
			const [b] = await start(['b']);
			const key = keyOf(b);
			a.own(key, work('a'));
			a.group({ role: 'wroker' }).own('mail', work('a'));
			await cluster.sleep(20_000);
			expect(warnings).toEqual([
				expect.stringMatching(/^a MESH_JOB_NOT_RUNNING.* job mail: no member of the group role=wroker/),
				expect.stringContaining(`job ${key}: the owner b has not registered`),
			]);
			expect(metricsText(a)).toContain('gossip_jobs{state="waiting",reason="not-registered"} 1');
			b.own(key, work('b'));
			await cluster.sleep(6_000);
			expect(a.status.jobs?.[0]).toEqual({
				key,
				group: {},
				quorum: null,
				owner: 'b',
				state: 'standby',
				reason: null,
				detail: null,
				since: expect.any(String),
			});
		}));

	it('sends and receives nothing for the jobs of another group', () =>
		withJobs(async ({ cluster, start, log, work }) => {
			const [api] = await start(['api']);
			const tags = { role: 'worker' };
			for (const mesh of await start(['a', 'b'], { tags }))
				for (const quorum of [undefined, 2]) mesh.group(tags).own(`${quorum}`, work(mesh.name), { quorum });
			await cluster.sleep(10_000);
			expect(log).toHaveLength(2);
			expect(api.status.counters.traffic.user).toMatchObject({ packetsSent: 0, packetsReceived: 0 });
			expect(metricsText(api)).not.toContain('gossip_jobs{');
		}));
});
