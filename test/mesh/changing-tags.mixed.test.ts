// Whole nodes whose tags change all the time: failures, readiness, views, history and shutdown.

import { once } from 'node:events';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Member, Mesh } from '../../src/mesh/index.ts';
import { GuardedStorage } from '../../src/mesh/state/guarded-storage.ts';
import { placementOf } from '../../src/ring/index.ts';
import { eventPage } from '../../src/status/index.ts';
import { latestEvents } from '../../src/status/live/fold.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

const QUIET = { onWarning() {} };
/** With this delay, a change is in flight at nearly every comparison of digests. */
const DELAYED = { ...QUIET, network: { delayMs: 20 } };

function namesOf(prefix: string, count: number): string[] {
	return Array.from({ length: count }, (_, i) => `${prefix}${i}`);
}

/** Starts nodes that each change a tag at this interval, at different times. */
async function startReporting(
	cluster: TestCluster,
	names: string[],
	everyMs: number,
	options: Omit<NodeOptions, 'name'> = {},
): Promise<void> {
	for (const [i, name] of names.entries()) {
		await cluster.start({ ...options, name }, async (mesh, { sleep }) => {
			await sleep((i * everyMs) / names.length);
			for (let load = 0; ; load++) {
				await mesh.setTags({ load: `${load}` });
				await sleep(everyMs);
			}
		});
	}
}

function differing({ status }: Mesh): string[] {
	return status.views.others.map(({ member }) => member);
}

describe('while tags change', () => {
	it.each(casesOfSuite([1, 2]))('%i members that can send but receive nothing from the others stay dead', (count) =>
		runCluster(QUIET, async (cluster) => {
			const [healthy, deaf] = [namesOf('n', 5), namesOf('deaf', count)];
			for (const name of healthy) await cluster.start({ name });
			await startReporting(cluster, deaf, 300);
			await cluster.sleep(2_000);
			const heal = cluster.partition(healthy, deaf, { oneWay: true });
			await cluster.sleep(count === 1 ? 8_000 : 25_000);
			const observer = cluster.node('n0');
			for (let second = 0; second < 10; second++) {
				expect(observer.members.map(({ name }) => name)).toEqual(healthy);
				await cluster.sleep(1_000);
			}
			heal();
			await cluster.until(() => observer.member('deaf0')?.tags.load === cluster.node('deaf0').self.tags.load);
		}),
	);

	slowIt('both sides of a partition learn that they were declared dead', () =>
		runCluster(QUIET, async (cluster) => {
			const [left, right] = [namesOf('a', 2), namesOf('b', 2)];
			await startReporting(cluster, [...left, ...right], 500);
			await cluster.sleep(2_000);
			const heal = cluster.partition(left, right);
			await cluster.sleep(20_000);
			heal();
			await cluster.until(() => cluster.nodes.every(({ members }) => members.length === 4));
			await cluster.sleep(100);
			expect(cluster.nodes.map(({ status }) => status.counters.refutations)).not.toContain(0);
		}),
	);

	it('nodes become ready, no view differs, state transfers are rare, and a drain is quick', () =>
		runCluster(DELAYED, async (cluster) => {
			await startReporting(cluster, namesOf('n', 6), 30);
			await cluster.sleep(2_000);
			expect(cluster.nodes.map(({ readiness }) => readiness.ready)).not.toContain(false);
			const transfers = (): number => cluster.node('n0').status.counters.syncsStarted;
			const before = transfers();
			for (let second = 0; second < 4; second++) {
				await cluster.sleep(1_000);
				expect(cluster.nodes.flatMap(differing)).toEqual([]);
			}
			expect(transfers() - before).toBeLessThanOrEqual(5);
			const drainedFrom = cluster.now;
			await cluster.node('n0').drain();
			expect(cluster.now - drainedFrom).toBeLessThan(500);
		}));

	slowIt('a view that lacks a member differs, until that member has gone', () =>
		runCluster(QUIET, async (cluster) => {
			await startReporting(cluster, [...namesOf('n', 3), 'other'], 200);
			const strict = await cluster.start({ name: 'n9', allowNames: ['n*'], seeds: ['n0'] });
			await cluster.sleep(8_000);
			for (let second = 0; second < 3; second++) {
				await cluster.sleep(1_000);
				expect([differing(strict), differing(cluster.node('n0'))]).toEqual([['n0', 'n1', 'n2'], ['n9']]);
			}
			cluster.kill('other');
			await cluster.sleep(5_000);
			expect(cluster.nodes.flatMap(differing)).toEqual([]);
		}),
	);

	it('a node that its peers reject does not become ready', () =>
		runCluster(QUIET, async (cluster) => {
			await startReporting(cluster, namesOf('n', 2), 200, { allowNames: ['n*'] });
			await startReporting(cluster, ['other'], 200);
			await cluster.sleep(5_000);
			expect(cluster.node('other').readiness.ready).toBe(false);
		}));

	slowIt('the event log, the dashboard and the evidence keep a death', () =>
		runCluster(QUIET, async (cluster) => {
			const a = await cluster.start({ name: 'a' });
			await (await cluster.start({ name: 'b' })).ready({ members: 2 });
			await cluster.sleep(1_000);
			cluster.pause('b');
			await cluster.until(() => a.members.length === 1);
			cluster.resume('b');
			await cluster.until(() => a.members.length === 2);
			for (let load = 0; load < 2_100; load++) await a.setTags({ load: `${load}` });
			for (let load = 0; load < 70; load++) {
				await cluster.node('b').setTags({ load: `${load}` });
				await cluster.sleep(30);
			}
			const death = expect.objectContaining({ type: 'state', to: 'dead' });
			expect(a.status.events.after(0)).toMatchObject({ events: expect.arrayContaining([death]), missed: true });
			expect(a.status.evidence.about('b')).toContainEqual(death);
			expect(latestEvents(eventPage(a.status, 0).events)).toContainEqual(death);
		}),
	);

	it('the state is written once a minute', () =>
		runCluster(QUIET, async (cluster) => {
			await startReporting(cluster, ['a', 'b'], 2_000, { stateDir: 'state' });
			await cluster.sleep(5_000);
			const write = vi.spyOn(GuardedStorage.prototype, 'write');
			onTestFinished(() => write.mockRestore());
			await cluster.sleep(60_000);
			expect(write).toHaveBeenCalledTimes(cluster.nodes.length);
		}));

	it('a group is rebuilt only for the tags that it uses', () =>
		runCluster(QUIET, async (cluster) => {
			const mesh = await cluster.start({ name: 'a', tags: { role: 'db' } });
			const group = placementOf(mesh.status, { role: 'db' }, 'zone');
			const rebuiltFor: string[] = [];
			for (const tag of ['load', 'zone', 'w', 'role']) {
				const before = group.alive;
				await mesh.setTags({ ...mesh.self.tags, [tag]: '2' });
				if (group.alive !== before) rebuiltFor.push(tag);
			}
			expect(rebuiltFor).toEqual(['zone', 'w', 'role']);
		}));
});

describe('setTags', () => {
	it('emits update for equal tags, and keeps the incarnation', () =>
		runCluster({}, async (cluster) => {
			const mesh = await cluster.start({ name: 'a', tags: { load: '1' } });
			const { incarnation } = mesh.self;
			const updates: number[] = [];
			mesh.on('update', (member) => updates.push(member.incarnation));
			await mesh.setTags({ load: '1' });
			await cluster.sleep(1);
			expect(updates).toEqual([incarnation]);
		}));

	it('reaches the members while leave waits for a job', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			await a.setWeight(0);
			await new Promise<void>((started) =>
				b.own('feed', async (signal) => {
					started();
					await once(signal, 'abort');
					await b.setTags({ position: '42' });
					await cluster.sleep(500);
				}),
			);
			await b.leave();
			expect(a.member('b')).toMatchObject({ state: 'left', tags: { position: '42' } });
		}));

	it.each([false, true])('on a lone node shows in the join of a later one; it had a peer: %s', (hadPeer) =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a' });
			if (hadPeer) {
				const peer = await cluster.start({ name: 'peer' });
				await peer.ready({ members: 2 });
				await peer.leave();
			}
			await a.setTags({ url: 'old' });
			await cluster.sleep(3_000);
			await a.setTags({ url: 'new' });
			await cluster.sleep(2_000);
			const urls: unknown[] = [];
			const notifyJoin = ({ name, tags }: Member): unknown => name === 'a' && urls.push(tags.url);
			await (await cluster.start({ name: 'b', events: { notifyJoin } })).ready({ members: 2 });
			expect(urls).toEqual(['new']);
		}),
	);

	it('has no effect once the leave is announced, and rejects after its end', () =>
		runCluster({}, async (cluster) => {
			await cluster.start({ name: 'a' });
			const mesh = await cluster.start({ name: 'b' });
			await mesh.ready({ members: 2 });
			const left = mesh.leave();
			await cluster.until(() => mesh.self.state === 'left');
			await mesh.setTags({ load: '1' });
			expect(mesh.self.tags.load).toBeUndefined();
			await left;
			await expect(mesh.setTags({ load: '2' })).rejects.toMatchObject({ code: 'MESH_STOPPED' });
		}));

	it.each([
		['many tags', Object.fromEntries(namesOf('tag-', 10_000).map((name) => [name, '']))],
		['a long value', { long: 'x'.repeat(100_000) }],
	])('rejects %s without reading the rest, as createMesh does', (_, first) =>
		runCluster({}, async (cluster) => {
			const tags = Object.defineProperty(first, 'last', { enumerable: true, get: () => expect.unreachable() });
			const mesh = await cluster.start({ name: 'a' });
			await expect(mesh.setTags(tags)).rejects.toMatchObject({ code: 'MESH_TAGS_TOO_LARGE' });
			await expect(cluster.start({ name: 'b', tags })).rejects.toMatchObject({ code: 'MESH_TAGS_TOO_LARGE' });
		}),
	);
});
