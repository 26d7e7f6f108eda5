// A starting node that its cluster rejects is not ready, and a cluster still starts beside peers that reject it.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { casesOfSuite, seedsOfSuite, slowIt } from '../support/slow.ts';

type Options = Partial<NodeOptions>;

const key = (byte: number): Uint8Array => new Uint8Array(32).fill(byte);
const RIGHT: Options = { label: 'shop', keys: [key(1)] };
const WRONG: Options = { label: 'shop', keys: [key(2)] };
const FOREIGN: Options = { label: 'blog', keys: [key(3)] };
const OLD = ['a', 'b', 'c'];
/** Like a headless Service, it also lists the new nodes. */
const ALL = [...OLD, 'x', 'y'];
/** Longer than any wait of a node that is not rejected. */
const LONG_MS = 90_000;

const named = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, i) => `${prefix}-${i}`);
const isReady = (mesh: Mesh): boolean => mesh.readiness.ready;

function run(test: (cluster: TestCluster, warnings: string[]) => Promise<void>, seed = 1): Promise<void> {
	const warnings: string[] = [];
	return runCluster({ seed, onWarning: ({ node, message }) => warnings.push(`${node}: ${message}`) }, (cluster) =>
		test(cluster, warnings),
	);
}

function startAll(cluster: TestCluster, names: readonly string[], options: Options): Promise<Mesh[]> {
	return Promise.all(names.map((name) => cluster.start({ name, ...options })));
}

/** Starts nodes, and lets them become older than those that follow. */
async function running(cluster: TestCluster, names: readonly string[], options: Options): Promise<Mesh[]> {
	const meshes = await startAll(cluster, names, { seeds: names, ...options });
	await cluster.sleep(10_000);
	return meshes;
}

function allReady(cluster: TestCluster, meshes: readonly Mesh[], timeoutMs = 5_000): Promise<unknown> {
	return cluster.until(() => meshes.every(isReady), { timeoutMs });
}

describe('a node that its cluster rejects', () => {
	it.each<[string, Options, Options, string]>([
		['another key', RIGHT, { ...WRONG, seeds: ALL }, 'has another key than this node'],
		['another label', RIGHT, { ...RIGHT, label: 'shpo' }, 'has another key or label than this node'],
		['no key', RIGHT, { label: 'shop', seeds: ALL }, 'encrypts, and this node has no key'],
		['clear text', RIGHT, { ...RIGHT, verifyOutgoing: false, seeds: ALL }, 'accepts no clear text'],
		['the only key', { label: 'shop' }, { ...RIGHT, seeds: ALL }, 'has no key'],
		['another key and no label', { keys: [key(1)] }, { keys: [key(2)], seeds: ALL }, 'has another key'],
		['another label and no key', { label: 'shop' }, { label: 'shpo' }, 'has another label'],
	])('for %s is not ready, runs no job, and says why', (_, members, joiner, problem) =>
		run(async (cluster, warnings) => {
			await running(cluster, OLD, members);
			let runs = 0;
			const x = await cluster.start({ name: 'x', seeds: OLD, ...joiner }, (mesh) => {
				mesh.own('consumer', () => void runs++);
				mesh.schedule('invoices', 1_000, () => void runs++);
			});
			await cluster.until(() => x.readiness.reasons[0]?.includes(problem), { timeoutMs: 1_000 });
			await cluster.sleep(LONG_MS);
			expect(runs).toBe(0);
			expect(x.readiness).toEqual({ ready: false, reasons: [expect.stringContaining(problem)] });
			expect(x.status.isolation?.problem).toContain(problem);
			const own = warnings.filter((text) => text.startsWith('x: this node'));
			expect(own).toEqual([expect.stringContaining('this node is rejected, so it is not ready and runs no job')]);
		}),
	);

	it('names the cause in a timeout of ready, and passes other reasons on', () =>
		run(async (cluster) => {
			const [a] = await running(cluster, OLD, RIGHT);
			const [x] = await running(cluster, ['x'], { ...WRONG, seeds: ALL });
			const timeout = new DOMException('Too late', 'TimeoutError');
			const stop = new DOMException('Stopped', 'AbortError');
			const errorOf = (mesh: Mesh, reason: unknown) =>
				mesh.ready({ signal: AbortSignal.abort(reason) }).catch((error: unknown) => error);
			expect(await errorOf(x!, timeout)).toMatchObject({
				name: 'TimeoutError',
				message: expect.stringMatching(/^Too late\. This node is rejected: 10\.0\.0\.\d:7946 has another key/),
			});
			expect(await errorOf(x!, stop)).toBe(stop);
			expect(await errorOf(a!, timeout)).toBe(timeout);
		}));

	it.each(casesOfSuite([0, 1_000, 20_000]))('waits with a second one that starts %i ms later', (delayMs) =>
		run(async (cluster) => {
			await running(cluster, OLD, RIGHT);
			const x = await cluster.start({ name: 'x', ...WRONG, seeds: ALL });
			await cluster.sleep(delayMs);
			const y = await cluster.start({ name: 'y', ...WRONG, seeds: ALL });
			await cluster.sleep(LONG_MS);
			for (const mesh of [x, y])
				expect([mesh.members.length, isReady(mesh), mesh.status.isolation?.cause]).toEqual([2, false, 'key']);
		}),
	);

	it('sends no request, not even to a second one', () =>
		run(async (cluster) => {
			await running(cluster, OLD, RIGHT);
			const meshes = await running(cluster, ['x', 'y'], { ...WRONG, seeds: ALL });
			for (const mesh of meshes) mesh.handle('order', () => 'stored');
			await expect(meshes[0]!.requestByKey('key', 'order')).rejects.toThrow('This node is rejected');
		}));

	it('waits if only the last of many addresses answers', () =>
		run(async (cluster) => {
			await running(cluster, ['a'], RIGHT);
			const stale = Array.from({ length: 150 }, (_, i) => `10.9.0.${i}`);
			const x = await cluster.start({ name: 'x', ...WRONG, seeds: [...stale, '10.0.0.1'] });
			await cluster.sleep(LONG_MS);
			expect(isReady(x)).toBe(false);
		}));

	it('keeps waiting while its only seed restarts, and does not hold that seed up', () =>
		run(async (cluster) => {
			await running(cluster, ['a'], { ...RIGHT, seeds: ALL });
			const [x] = await running(cluster, ['x'], { ...WRONG, seeds: ALL });
			cluster.kill('a');
			await cluster.sleep(20_000);
			await allReady(cluster, [await cluster.restart('a')]);
			await cluster.sleep(LONG_MS);
			expect(isReady(x!)).toBe(false);
		}));

	it('never becomes ready beside a single node with another key that starts at the same moment', () =>
		run(async (cluster) => {
			const a = await cluster.start({ name: 'a', ...RIGHT, seeds: ['10.0.0.1', '10.0.0.2'] });
			const x = await cluster.start({ name: 'x', ...WRONG, seeds: ['10.0.0.1', '10.0.0.2'] });
			await cluster.sleep(3 * LONG_MS);
			expect([a, x].every(isReady)).toBe(false);
		}));

	it('joins once it has the key of the cluster', () =>
		run(async (cluster) => {
			await running(cluster, OLD, RIGHT);
			const [x] = await running(cluster, ['x'], { ...WRONG, seeds: ALL });
			x!.keyring!.replace([key(1)]);
			await allReady(cluster, [x!]);
			expect([x!.members.length, x!.status.isolation]).toEqual([4, undefined]);
		}));

	it('stops counting a peer that has restarted with its key, and joined it', () =>
		run(async (cluster) => {
			await running(cluster, OLD, RIGHT);
			const a = await cluster.restart('a', WRONG);
			await cluster.sleep(10_000);
			expect(isReady(a)).toBe(false);
			await allReady(cluster, [a, await cluster.restart('b', WRONG)]);
		}));

	it('becomes ready at once when discovery no longer lists the peers', () =>
		run(async (cluster) => {
			const addresses = (await running(cluster, OLD, RIGHT)).map(({ address }) => address);
			const health = { provider: 'test', addresses, answeredAtMs: 1, errors: 0, problem: undefined };
			async function* watch() {
				yield addresses;
			}
			const [x] = await running(cluster, ['x'], { ...WRONG, seeds: [], discovery: [{ name: 'test', health, watch }] });
			expect(isReady(x!)).toBe(false);
			health.addresses = [];
			await allReady(cluster, [x!]);
		}));

	it.each(casesOfSuite([6, 1]))('becomes ready in a group of %i after the old members have stopped', (count) =>
		run(async (cluster) => {
			const [olds, news] = [named('old', 16), named('new', count)];
			await running(cluster, olds, RIGHT);
			const meshes = await running(cluster, news, { ...WRONG, seeds: [...olds, ...news] });
			expect(meshes.filter(isReady)).toEqual([]);
			for (const name of olds) cluster.kill(name);
			await allReady(cluster, meshes, 40_000);
		}),
	);
});

describe('a cluster starts without delay', () => {
	it.each<[string, Options, Options]>([
		['another label and key', RIGHT, FOREIGN],
		['another label and the same key', RIGHT, { ...RIGHT, label: 'blog' }],
		['another label, without keys', { label: 'shop' }, { label: 'blog' }],
		['another key, among Serf nodes', { compat: 'serf', keys: [key(1)] }, { compat: 'serf', keys: [key(2)] }],
	])('beside a larger one with %s, as a single seed, and with a node that is none', (_, ours, theirs) =>
		run(async (cluster) => {
			await running(cluster, OLD, theirs);
			const start = (names: string[]) => startAll(cluster, names, { ...ours, seeds: [...OLD, 'x'] });
			await allReady(cluster, await start(['x']));
			cluster.kill('x');
			await allReady(cluster, [await cluster.restart('x'), ...(await start(['y']))]);
		}),
	);

	it('beside a service with another key that shares its host and its ports', () =>
		run(async (cluster) => {
			const host = { ip: '10.1.0.1', portCount: 4, seeds: ['10.1.0.1'] };
			await running(cluster, ['blog', 'blog'], { ...host, keys: [key(1)] });
			await cluster.node('blog-7946').leave();
			await allReady(cluster, await startAll(cluster, ['shop'], { ...host, keys: [key(2)] }));
		}));

	it.each(seedsOfSuite(20, 2))('and without a warning, if one of its nodes has a wrong key (seed %i)', (seed) =>
		run(async (cluster, warnings) => {
			const x = await cluster.start({ name: 'x', ...WRONG, seeds: ALL });
			await allReady(cluster, await startAll(cluster, OLD, { ...RIGHT, seeds: ALL }));
			await cluster.sleep(LONG_MS);
			expect(isReady(x)).toBe(false);
			expect(warnings.filter((text) => !text.startsWith('x:'))).toEqual([]);
		}, seed),
	);

	it.each(seedsOfSuite(10, 1))('when all its members restart with a new key (seed %i)', (seed) =>
		run(async (cluster) => {
			await running(cluster, OLD, { ...RIGHT, stateDir: 'state' });
			const meshes: Mesh[] = [];
			for (const name of OLD) {
				meshes.push(await cluster.restart(name, WRONG));
				await cluster.sleep(500);
			}
			await allReady(cluster, meshes);
			await cluster.until(() => meshes.every(({ members }) => members.length === OLD.length));
		}, seed),
	);

	slowIt.each([
		['another key', WRONG],
		['another label', FOREIGN],
	])('with 300 nodes, if a tenth of their seeds has %s', { timeout: 600_000 }, (_, theirs) =>
		run(async (cluster) => {
			const [others, ours] = [named('other', 3), named('node', 300)];
			await running(cluster, others, theirs);
			const meshes = await startAll(cluster, ours, { ...RIGHT, seeds: [...others, ...ours.slice(0, 27)] });
			await allReady(cluster, meshes, 10_000);
		}),
	);
});

describe('a new node becomes ready', () => {
	it('if it joins a running member, however many peers reject it', () =>
		run(async (cluster) => {
			await running(cluster, OLD, WRONG);
			await running(cluster, ['x'], RIGHT);
			const y = await cluster.start({ name: 'y', ...RIGHT, seeds: ALL });
			const heal = cluster.partition('x', 'y');
			await cluster.until(() => y.status.isolation);
			heal();
			await allReady(cluster, [y]);
		}));

	it('in each rollout of a key rotation', () =>
		run(async (cluster, warnings) => {
			await running(cluster, OLD, RIGHT);
			for (const keys of [[key(1), key(2)], [key(2), key(1)], [key(2)]]) {
				for (const name of OLD) {
					await cluster.node(name).leave();
					const mesh = await cluster.restart(name, { keys });
					await allReady(cluster, [mesh]);
					expect(mesh.members).toHaveLength(OLD.length);
				}
			}
			expect(warnings).toEqual([]);
		}));
});
