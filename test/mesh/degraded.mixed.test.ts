// A member with a bad link marks itself as degraded, and `route` prefers the others.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { routes } from '../../src/serve/actions/index.ts';
import { createMetrics } from '../../src/serve/metrics/index.ts';
import { memberObject, whyDocument } from '../../src/status/index.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

const HEALTHY = ['a', 'b', 'c', 'd'];
const ALL = [...HEALTHY, 'x'];
const KEYS = Array.from({ length: 50 }, (_, i) => `key:${i}`);

const lose = (loss: number) => ({ loss, tcpLoss: loss });
const degradedIn = ({ members }: Mesh): string[] => members.flatMap(({ name, degraded }) => (degraded ? [name] : []));
const isAvoided = (mesh: Mesh): boolean => mesh.member('x')?.state === 'alive' && degradedIn(mesh).includes('x');

/** Starts five nodes, and gives x a lossy link until all have marked it. Returns a function that repairs the link. */
async function degrade(cluster: TestCluster, options: Omit<NodeOptions, 'name'> = {}): Promise<() => void> {
	await startNodes(cluster, ALL, options);
	const repair = cluster.link('x', HEALTHY, lose(0.5));
	await cluster.until(() => cluster.nodes.every(isAvoided), { timeoutMs: 10_000 });
	return repair;
}

/** The members that any node marks within this time. */
async function markedWithin(cluster: TestCluster, ms: number): Promise<string[]> {
	const marked = new Set<string>();
	for (const end = cluster.now + ms; cluster.now < end; await cluster.sleep(500))
		for (const name of cluster.nodes.flatMap(degradedIn)) marked.add(name);
	return [...marked].sort();
}

describe('a member that loses packets', () => {
	it.each(
		casesOfSuite(
			[
				[0.3, 0.005],
				[0.5, 0.005],
				[0.8, 0.04],
			],
			0,
		),
	)('at a rate of %d fails less than %d of the routed requests of two minutes', (loss, limit) =>
		runCluster({ onWarning: () => undefined }, async (cluster) => {
			const nodes = await startNodes(cluster, ALL);
			for (const mesh of nodes) mesh.handle('get', () => 'ok');
			cluster.link('x', HEALTHY, lose(loss));
			const count = 2_400;
			let [failed, diverted] = [0, 0];
			for (let key = 0; key < count; key++) {
				const mesh = nodes[key % HEALTHY.length]!;
				const [target] = mesh.route(key);
				if (![target.name, 'x'].includes(mesh.ring.owner(key)!)) diverted++;
				mesh.request(target, 'get', '', { timeoutMs: 1_000 }).catch(() => failed++);
				await cluster.sleep(50);
			}
			expect(failed / count).toBeLessThan(limit);
			expect(diverted / count).toBeLessThan(0.01);
		}),
	);

	it('is last in routes and owns no key, but keeps its place on the ring and among replicas', () =>
		runCluster({}, async (cluster) => {
			await degrade(cluster);
			await cluster.until(() => cluster.nodes.every(({ members }) => members.every(({ state }) => state === 'alive')));
			const [a, x] = [cluster.node('a'), cluster.node('x')];
			const names = (members: Mesh['members']): string[] => members.map(({ name }) => name);
			expect(KEYS.map((key) => a.ring.owner(key))).toContain('x');
			for (const key of KEYS) {
				const others = a.ring.owners(key, 5).filter((name) => name !== 'x');
				expect(names(a.route(key, 5))).toEqual([...others, 'x']);
				expect(names(a.replicas(key, 2))).toEqual(a.ring.owners(key, 2));
				expect(cluster.nodes.filter((mesh) => mesh.owns(key))).toEqual([cluster.node(others[0]!)]);
			}
			expect(x.group({}).route(KEYS[0]!, 5).at(-1)?.name).toBe('x');
		}));

	slowIt('keeps its jobs and tags, and causes no update or rebalance', () =>
		runCluster({}, async (cluster) => {
			await startNodes(cluster, ALL);
			const [a, x] = [cluster.node('a'), cluster.node('x')];
			const key = KEYS.find((each) => a.ring.owner(each) === 'x')!;
			const events: string[] = [];
			for (const mesh of cluster.nodes) {
				mesh.own(key, (signal) => {
					events.push(`run on ${mesh.name}`);
					signal.onabort = () => events.push('abort');
				});
				for (const type of ['update', 'rebalance'] as const) mesh.on(type, () => events.push(type));
			}
			const { tags } = x.self;
			await cluster.until(() => events.length > 0);
			cluster.link('x', HEALTHY, lose(0.3));
			expect(await markedWithin(cluster, 20_000)).toEqual(['x']);
			expect([events, x.self.tags, a.member('x')?.tags]).toEqual([['run on x'], tags, tags]);
		}),
	);

	it('is shown by members, routes for other languages, why and a metric', () =>
		runCluster({}, async (cluster) => {
			await degrade(cluster);
			const a = cluster.node('a');
			expect(a.members.map((member) => memberObject(a.status, member).Degraded)).toEqual([
				...HEALTHY.map(() => undefined),
				true,
			]);
			const document = routes('route', { source: a.status, ready: () => a.readiness }, { keys: KEYS });
			expect(document.routes.map(({ members }) => members[0]?.ID)).toEqual(KEYS.map((key) => a.route(key)[0].name));
			for (const { status } of [a, cluster.node('x')])
				expect(whyDocument(status, 'x')?.likely.text).toContain('It is degraded');
			expect(createMetrics(a.status).page()).toContain('\ngossip_degraded_members 1\n');
		}));

	it('is avoided by a node that joins later', () =>
		runCluster({}, async (cluster) => {
			await degrade(cluster);
			const late = await cluster.start({ name: 'late' });
			await cluster.until(() => isAvoided(late), { timeoutMs: 3_000 });
			expect(degradedIn(late)).toEqual(['x']);
		}));

	it('gets its keys back 30 s after a repair, even in a distant cluster', () =>
		runCluster({ network: { delayMs: 75 } }, async (cluster) => {
			const repair = await degrade(cluster);
			repair();
			await cluster.sleep(25_000);
			expect(cluster.nodes.every(isAvoided)).toBe(true);
			await cluster.sleep(8_000);
			expect(await markedWithin(cluster, 30_000)).toEqual([]);
		}));

	it('has no mark after a restart', () =>
		runCluster({}, async (cluster) => {
			(await degrade(cluster))();
			await cluster.restart('x');
			await cluster.sleep(1_000);
			expect(cluster.node('a').member('x')?.state).toBe('alive');
			expect(await markedWithin(cluster, 5_000)).toEqual([]);
		}));

	slowIt('is avoided with encryption and without TCP', () =>
		runCluster({}, async (cluster) => {
			await degrade(cluster, { streams: false, keys: [new Uint8Array(32)] });
			expect(await markedWithin(cluster, 5_000)).toEqual(['x']);
		}),
	);
});

describe('no member is marked', () => {
	it.each<[string, (cluster: TestCluster) => unknown]>(
		casesOfSuite([
			['all links lose 8 %', (cluster) => cluster.link(ALL, ALL, lose(0.08))],
			['all links lose 20 % for a while', (cluster) => cluster.sleep(20_000).then(cluster.link(ALL, ALL, lose(0.2)))],
			['one path is broken', (cluster) => cluster.partition('a', 'x')],
			['a member is cut off for 3 s', (cluster) => cluster.sleep(3_000).then(cluster.partition('x', HEALTHY))],
			['a partition heals', (cluster) => cluster.sleep(8_000).then(cluster.partition(['a', 'b', 'c'], ['d', 'x']))],
			['two hosts fail', (cluster) => ['d', 'x'].map((name) => cluster.vanish(name))],
			['a member is distant', (cluster) => cluster.link('x', HEALTHY, { delayMs: 150 })],
		]),
	)('if %s', (_, fault) =>
		runCluster({}, async (cluster) => {
			await startNodes(cluster, ALL);
			void fault(cluster);
			expect(await markedWithin(cluster, 55_000)).toEqual([]);
		}),
	);

	slowIt('if it is more than a third of the members that could be', () =>
		runCluster({}, async (cluster) => {
			await startNodes(cluster, ['a', 'x']);
			for (const name of ['b', 'c', 'd']) await cluster.start({ name, extensions: false });
			cluster.link('x', HEALTHY, lose(0.5));
			expect(await markedWithin(cluster, 15_000)).toEqual([]);
			await cluster.restart('b', { extensions: true });
			expect(await markedWithin(cluster, 15_000)).toEqual(['x']);
		}),
	);
});
