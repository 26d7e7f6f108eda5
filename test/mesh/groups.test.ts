// Groups of real nodes in simulated time: selection, routing around suspects, rebalance and the cache.

import { expect, it } from 'vitest';
import type { Member, Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';

const STORES = ['a1', 'a2', 'b1', 'b2', 'c1', 'c2'];
const STORE = { role: 'store' };
const SPREAD = { spread: 'zone' };

const names = (members: readonly Member[]): string[] => members.map(({ name }) => name);

/** Runs the test on a node `api`, which is not among the stores. */
function withStores(test: (api: Mesh, cluster: TestCluster) => unknown): Promise<void> {
	return runCluster({}, async (cluster) => {
		const api = await cluster.start({ name: 'api' });
		for (const name of STORES) await cluster.start({ name, tags: { ...STORE, zone: name[0]! } });
		await Promise.all(cluster.nodes.map((mesh) => mesh.ready({ members: 7 })));
		await test(api, cluster);
	});
}

it('selects the members that have all tags, and an empty group routes to no member', () =>
	withStores((api) => {
		expect(names(api.group(STORE).members)).toEqual(STORES);
		expect(names(api.group({ ...STORE, zone: 'b' }).members)).toEqual(['b1', 'b2']);
		const empty = api.group({ role: '' }, SPREAD);
		expect([empty.members, empty.route('k'), empty.replicas('k', 3), empty.owns('k')]).toEqual([[], [], [], false]);
		expect(api.group({}).ring).toBe(api.ring);
		expect(names(api.replicas(42, 3))).toEqual(api.ring.owners('42', 3));
	}));

it('replaces a suspect in route, and moves it to the end in replicas', () =>
	withStores(async (api, cluster) => {
		const group = api.group(STORE, SPREAD);
		const [owner = '', second, third, fourth] = group.ring.owners('k', 4);
		cluster.pause(owner);
		await cluster.until(() => api.member(owner)?.state === 'suspect');
		expect(names(group.route('k', 3))).toEqual([second, third, fourth]);
		expect(names(group.replicas('k', 3))).toEqual([second, third, owner]);
	}));

it('emits rebalance only for changes of the placement, including a new zone', () =>
	withStores(async (api, cluster) => {
		const calls: string[] = [];
		const stop = api.group(STORE).on('rebalance', (ring, before) => calls.push(`plain ${before.size} ${ring.size}`));
		api.group(STORE, SPREAD).on('rebalance', (ring, before) => calls.push(`spread ${before.size} ${ring.size}`));
		const callsAfter = async (change: Promise<unknown>): Promise<string[]> => {
			await change;
			await cluster.sleep(1_000);
			return calls.splice(0);
		};
		const a1 = cluster.node('a1');
		expect(await callsAfter(a1.setTags({ ...STORE, zone: 'b' }))).toEqual(['spread 6 6']);
		expect(await callsAfter(a1.setTags({ ...STORE, zone: 'b', load: '1' }))).toEqual([]);
		expect(await callsAfter(cluster.start({ name: 'other' }))).toEqual([]);
		expect(await callsAfter(a1.setTags({}))).toEqual(['plain 6 5', 'spread 6 5']);
		stop();
		expect(await callsAfter(cluster.node('a2').leave())).toEqual(['spread 5 4']);
	}));

it('runs a job on the owner in the group, and moves it when that member loses the tag', () =>
	withStores(async (api, cluster) => {
		const runs: { name: string; signal: AbortSignal }[] = [];
		for (const mesh of cluster.nodes) mesh.group(STORE).own('job', (signal) => runs.push({ name: mesh.name, signal }));
		const expected = api.group(STORE).ring.owners('job', 2);
		const first = await cluster.until(() => runs[0]);
		await cluster.node(first.name).setTags({});
		await cluster.until(() => runs[1]);
		expect([runs.map(({ name }) => name), first.signal.aborted]).toEqual([expected, true]);
	}));

it('shares a ring between equal calls, and keeps an evicted group current', () =>
	withStores(async (api, cluster) => {
		const { ring } = api.group({ role: 'store', zone: 'a' });
		expect(api.group({ zone: 'a', role: 'store' }).ring).toBe(ring);
		const sizes = [ring.size];
		api.group({ role: 'store', zone: 'a' }).on('rebalance', ({ size }) => sizes.push(size));
		for (let i = 0; i < 256; i++) api.group({ tenant: `${i}` });
		expect(api.group({ role: 'store', zone: 'a' }).ring).not.toBe(ring);
		await cluster.node('a1').leave();
		expect([ring.size, sizes]).toEqual([1, [2, 1]]);
	}));

it('rejects invalid arguments with their name and value', () =>
	withStores((api) => {
		for (const tags of [undefined, null, 'store', ['store'], new Map([['role', 'store']])]) {
			expect(() => api.group(tags as never)).toThrow(/^group: .* is not an object of tags/);
		}
		expect(() => api.group({ role: undefined as never })).toThrow('tags.role: undefined is not a string');
		expect(() => api.group({}, 'zone' as never)).toThrow('options: "zone" is not an object');
		expect(() => api.group({}, { sprad: 'zone' } as never)).toThrow('group: unknown option "sprad"');
		expect(() => api.group({}, { spread: '' })).toThrow('spread: "" is not the name of a tag');
		expect(() => api.replicas('k', undefined as never)).toThrow('count: undefined is not a number');
		expect(() => api.group(STORE, SPREAD).replicas({} as never, 3)).toThrow(/^key: an object/);
		expect(() => api.group({}).on('join' as never, () => undefined)).toThrow('the only event of a group');
	}));
