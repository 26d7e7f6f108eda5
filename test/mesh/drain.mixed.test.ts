// Draining a node: what changes at once, what it waits for, and its limits. test/api searches for rarer cases.

import { describe, expect, it } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import { type Mesh, startNode } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { addToEach, countsOf, startCounters } from '../support/counters.ts';
import { keyOf, withJobs } from '../support/jobs.ts';
import { converged, startNodes } from '../support/simulated.ts';
import { slowIt } from '../support/slow.ts';

const ownersOf = (mesh: Mesh): string[] => mesh.route('key', 9).map(({ name }) => name);

/** Drains the node, and returns the simulated time that this took. */
async function timeDrain(cluster: TestCluster, mesh: Mesh, options?: Parameters<Mesh['drain']>[0]): Promise<number> {
	const startedAt = cluster.now;
	await mesh.drain(options);
	return Math.round(cluster.now - startedAt);
}

describe('a draining node', () => {
	it('is at once not ready and without keys, and says why until it leaves', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b'], { tags: { role: 'api' } });
			expect(a.status.draining).toBe(false);
			void a.drain({ minMs: 1_000 });
			expect(a.readiness).toEqual({ ready: false, reasons: ['This node is draining.'] });
			expect([ownersOf(a), a.self.tags.role, a.self.state, a.status.draining]).toEqual([['b'], 'api', 'alive', true]);
			expect((await createHandler(a).fetch(new Request('http://localhost/readyz'))).status).toBe(503);
			await a.leave();
			expect([a.readiness.reasons, a.status.draining]).toEqual([['This node is leaving.'], false]);
		}));

	it('keeps the weight 0, and still changes its tags', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b']);
			await a.drain();
			await a.setWeight(2);
			expect(a.self.tags.w).toBe('0');
			await a.setTags({ w: '3', role: 'db' });
			expect(a.self.tags).toMatchObject({ w: '0', role: 'db' });
		}));

	it('rejects a pending and a later call of ready', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a']);
			const pending = a.ready({ members: 2 });
			void a.drain();
			await expect(pending).rejects.toMatchObject({ code: 'MESH_STOPPED' });
			await expect(a.ready()).rejects.toThrow('this node is draining');
		}));

	it('keeps answering requests, delivering messages and using registries', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			const received: string[] = [];
			a.handle('ping', () => 'pong');
			a.subscribe('news', (message) => received.push(message.text()));
			a.registry('online').add('ann');
			b.registry('later').add('bob');
			await a.drain();
			await b.publish('news', 'hello');
			expect([(await b.request('a', 'ping')).text(), received]).toEqual(['pong', ['hello']]);
			await Promise.all([b.registry('online').ready(), a.registry('later').ready()]);
			expect([b.registry('online').get('ann'), a.registry('later').get('bob')]).toMatchObject([
				[{ member: 'a' }],
				[{ member: 'b' }],
			]);
		}));

	it('keeps counting, and hands its counts over when it leaves', () =>
		runCluster({}, async (cluster) => {
			const [a, b, c] = await startCounters(cluster, ['a', 'b', 'c']);
			await addToEach(c, 1);
			await Promise.all([cluster.node('a').drain(), cluster.node('b').drain()]);
			await addToEach(a, 1);
			expect(new Set(await addToEach(b, 1))).toEqual(new Set([3]));
			await Promise.all([cluster.node('a').leave(), cluster.node('b').leave()]);
			expect(new Set(await countsOf(c))).toEqual(new Set([3]));
		}));

	it('keeps voting', () =>
		withJobs(async ({ cluster, start, log, work, warnings }) => {
			const [a, b] = await start(['a', 'b']);
			for (const mesh of [a, b]) mesh.own(keyOf(a), work(mesh.name), { quorum: 2 });
			await cluster.until(() => log.length > 0);
			await a.drain({ minMs: 15_000 });
			expect([log, warnings]).toEqual([['a starts', 'a aborts', 'a ends', 'b starts'], []]);
		}));

	slowIt('does not warn of jobs without an owner when all members drain', () =>
		withJobs(async ({ cluster, start, work, warnings }) => {
			const nodes = await start(['a', 'b']);
			for (const mesh of nodes) mesh.own('job', work(mesh.name));
			for (const mesh of nodes) mesh.schedule('report', 1_000, () => undefined);
			await cluster.sleep(3_000);
			await Promise.all(nodes.map((mesh) => mesh.drain({ minMs: 40_000 })));
			expect(warnings).toEqual([]);
			expect(nodes.flatMap(({ status }) => status.jobs!).filter(({ downSince }) => downSince)).toEqual([]);
		}),
	);
});

describe('drain and the members', () => {
	it('resolves when all know the weight, which takes less than half a second', () =>
		runCluster({}, async (cluster) => {
			const [a, ...others] = await startNodes(cluster, ['a', 'b', 'c', 'd', 'e', 'f']);
			await cluster.sleep(2_000);
			expect(await timeDrain(cluster, a)).toBeLessThan(500);
			expect(others.flatMap(ownersOf)).not.toContain('a');
		}));

	it('waits for a member that receives the weight late', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], { protocolPeriodMs: 60_000 });
			const heal = cluster.partition('a', 'b', { oneWay: true });
			void cluster.sleep(3_000).then(heal);
			expect(await timeDrain(cluster, a)).toBeGreaterThan(3_000);
			expect(ownersOf(b)).toEqual(['b']);
		}));

	it('does not take a weight 0 from before the node had keys as a confirmation', () =>
		withJobs(async ({ cluster, start, warnings }) => {
			const [a] = await start(['a', 'b'], { weight: 0, tags: { large: 'x'.repeat(400) }, protocolPeriodMs: 60_000 });
			// The queries fit through this link, but the updates of a member do not.
			cluster.link('a', 'b', { mtuBytes: 300, tcp: false });
			await a.setWeight(1);
			await a.drain({ timeoutMs: 3_000 });
			expect(warnings).toEqual([expect.stringContaining('b may still route keys to this node')]);
		}));

	it('waits a second for a member that knows the weight, but has another view', () =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a', allowNames: ['a', 'b'] });
			await cluster.start({ name: 'b' });
			await cluster.start({ name: 'c', seeds: ['b'] });
			await cluster.until(() => a.members.length === 2 && cluster.node('b').members.length === 3);
			await cluster.sleep(1_000);
			expect(Math.floor((await timeDrain(cluster, a)) / 1_000)).toBe(1);
		}));

	it.each(['a', 'b'])('waits for a new member that has the old weight from %s, and is not known yet', (seed) =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b']);
			await cluster.sleep(2_000);
			const pagesSent = (): number => cluster.node(seed).status.counters.traffic.sync.packetsSent;
			const before = pagesSent();
			const c = await cluster.start({ name: 'c', seeds: [seed] });
			await cluster.until(() => pagesSent() > before);
			void cluster.sleep(200).then(cluster.partition('c', ['a', 'b'], { oneWay: true }));
			await cluster.until(() => c.member('a'));
			expect(a.member('c')).toBeUndefined();
			await a.drain();
			expect(ownersOf(c)).not.toContain('a');
		}),
	);

	it('does not wait for a suspect', () =>
		withJobs(async ({ cluster, start, warnings }) => {
			const [a] = await start(['a', 'b']);
			cluster.pause('b');
			await a.drain();
			expect([a.member('b')!.state, warnings]).toEqual(['suspect', []]);
		}));

	it('resolves at once on a node that is alone', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a']);
			expect(await timeDrain(cluster, a)).toBe(0);
		}));

	it('waits a second on a node that is still joining', () =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a', seeds: ['10.9.9.9'] });
			expect(await timeDrain(cluster, a)).toBeCloseTo(1_000, -2);
		}));

	it.each([
		['the member', {}, { extensions: false }],
		['this node', { extensions: false }, {}],
		['a Serf cluster', { compat: 'serf' }, { compat: 'serf' }],
	] as const)('waits a second if %s cannot confirm', (_, own, other) =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a', ...own });
			const b = await cluster.start({ name: 'b', ...other });
			await Promise.all([a.ready({ members: 2 }), b.ready({ members: 2 })]);
			expect(await timeDrain(cluster, a)).toBeCloseTo(1_000, -2);
			expect(ownersOf(b)).toEqual(['b']);
		}),
	);

	it('does not wait on a node whose name another process has taken', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b']);
			// The cluster knows one process per name, so the rival takes over the process of another node.
			await (await cluster.start({ name: 'rival', seeds: [] })).close();
			await startNode({ name: 'a', seeds: ['b'] }, (cluster as SimCluster).process('rival'));
			await cluster.until(() => !a.readiness.ready);
			expect(await timeDrain(cluster, a)).toBe(0);
		}));
});

describe('drain and jobs', () => {
	it.each([undefined, 2])('waits until an aborted job has returned, with quorum %s', (quorum) =>
		withJobs(async ({ cluster, start, log, work }) => {
			const nodes = await start(['a', 'b', 'c']);
			for (const mesh of nodes) mesh.own(keyOf(nodes[0]), work(mesh.name, 1_500), { quorum });
			await cluster.until(() => log.length > 0);
			await nodes[0].drain();
			expect(log.slice(0, 3)).toEqual(['a starts', 'a aborts', 'a ends']);
		}),
	);

	it.each([undefined, 2])(
		'lets a scheduled run of 10 s finish, and takes no further due time, with quorum %s',
		(quorum) =>
			withJobs(async ({ cluster, start, log, warnings }) => {
				const [a, b] = await start(['a', 'b']);
				for (const mesh of [a, b]) {
					const run = async ({ signal }: { signal: AbortSignal }): Promise<void> => {
						log.push(`${mesh.name} starts`);
						await cluster.sleep(10_000);
						log.push(`${mesh.name} ${signal.aborted ? 'was aborted' : 'ends'}`);
					};
					mesh.schedule(keyOf(a), 8_000, run, { quorum });
				}
				await cluster.until(() => log.length > 0);
				await a.drain();
				expect(log.slice(0, 2)).toEqual(['a starts', 'a ends']);
				await cluster.until(() => log.length >= 5);
				expect([log.slice(2), warnings]).toEqual([['b starts', 'b ends', 'b starts'], []]);
			}),
	);

	it.each([
		['claim', undefined, 10_040],
		['vote request', 2, 10_040],
		['claim with a quorum', 2, 10_120],
	])('withdraws a %s that is in flight, and another member runs the due time', (_, quorum, drainAt) =>
		withJobs(async ({ cluster, start, log }) => {
			const [a, b] = await start(['a', 'b']);
			for (const mesh of [a, b])
				mesh.schedule(keyOf(a), 10_000, ({ dueAt }) => log.push(`${mesh.name} ${dueAt.getSeconds()}`), { quorum });
			cluster.link('a', 'b', { delayMs: 40 });
			await cluster.sleep(drainAt - cluster.now);
			await a.drain({ minMs: 2_000 });
			expect(log).toEqual(['b 10']);
		}),
	);
});

describe('the duration of drain', () => {
	it('does not grow if a member pings this node as its seed', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			await cluster.sleep(2_000);
			await b.join([`${a.address.host}:${a.address.port}`]);
			expect(await timeDrain(cluster, a)).toBeLessThan(100);
		}));

	it.each([5_010, 30_000])('is at least a minMs of %i', (minMs) =>
		withJobs(async ({ cluster, start, warnings }) => {
			const [a] = await start(['a', 'b']);
			expect([await timeDrain(cluster, a, { minMs }), warnings]).toEqual([minMs, []]);
		}),
	);

	it.each([
		[undefined, 20_000],
		[2_010, 2_010],
	])('ends at a timeoutMs of %s with a warning that names what is unfinished', (timeoutMs, tookMs) =>
		withJobs(async ({ cluster, start, log, work, warnings }) => {
			const [a] = await start(['a', 'b'], { protocolPeriodMs: 60_000 });
			const key = keyOf(a);
			a.own(key, work('a', 60_000));
			await cluster.until(() => log.length > 0);
			cluster.pause('b');
			expect(await timeDrain(cluster, a, { timeoutMs })).toBe(tookMs);
			expect(await timeDrain(cluster, a, { timeoutMs })).toBe(0);
			expect(warnings).toEqual([
				`a MESH_DRAIN_TIMEOUT drain has not finished within ${tookMs} ms (timeoutMs): b may still route keys to this node; this node still runs the job ${key}`,
			]);
		}),
	);

	it('ends at the timeout if the tags have no room for the weight, and no due time is taken meanwhile', () =>
		withJobs(async ({ start, log, warnings }) => {
			const [a] = await start(['a']);
			const fill = (length: number): Promise<void> =>
				a.setTags({ x: 'x'.repeat(length) }).catch(() => fill(length - 1));
			await fill(512);
			a.schedule('report', 1_000, () => log.push('run'));
			await a.drain({ timeoutMs: 3_000 });
			expect([log, warnings]).toEqual([[], [expect.stringContaining('this node cannot set its weight to 0: ')]]);
		}));

	it('counts from the first call, with the minMs of each', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a']);
			void a.drain({ minMs: 2_000 });
			const tookMs: number[] = [];
			for (const minMs of [0, 2_000, 2_000, 5_000]) tookMs.push(await timeDrain(cluster, a, { minMs }));
			expect(tookMs).toEqual([0, 2_000, 0, 3_000]);
		}));

	it.each(['leave', 'close'] as const)('ends without a warning at %s, and is zero afterwards', (stop) =>
		withJobs(async ({ cluster, start, warnings }) => {
			const [a, b] = await start(['a', 'b']);
			void cluster.sleep(500).then(() => void a[stop]());
			expect(await timeDrain(cluster, a, { minMs: 10_000 })).toBeLessThan(600);
			await b[stop]();
			expect([await timeDrain(cluster, b, { minMs: 10_000 }), warnings]).toEqual([0, []]);
		}),
	);
});

describe('the options of drain', () => {
	it.each([
		[5_000, TypeError, 'drain: 5000 is not an object of options, for example { minMs: 5_000 }'],
		[null, TypeError, 'drain: null is not an object of options'],
		[{ minMs: '5s' }, RangeError, 'minMs: "5s" is not a number'],
		[{ minMs: -1 }, RangeError, 'minMs: -1 is not a number from 0 to 2147483647'],
		[{ timeoutMs: Number.NaN }, RangeError, 'timeoutMs: NaN is not a number from 0'],
		[{ timeoutMs: Number.POSITIVE_INFINITY }, RangeError, 'timeoutMs: Infinity is not a number from 0'],
		[{ minMs: 2, timeoutMs: 1 }, RangeError, 'minMs: 2 is above timeoutMs, 1; raise timeoutMs'],
	])('reject %o, and the node stays in service', (options, type, message) =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a']);
			const result = a.drain(options as never);
			await expect(result).rejects.toThrow(type);
			await expect(result).rejects.toThrow(message);
			await converged(cluster);
			expect(a.self.tags.w).toBeUndefined();
		}),
	);

	it('warn of an unknown name', () =>
		withJobs(async ({ start, warnings }) => {
			const [a] = await start(['a']);
			await a.drain({ timeout: 1 } as never);
			expect(warnings).toEqual([expect.stringMatching(/^a MESH_OPTION_UNKNOWN .*timeoutMs/)]);
		}));
});
