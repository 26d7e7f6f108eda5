// `members` of a node and of a group is cached, but always current and private to each caller.

import { describe, expect, it } from 'vitest';
import type { Member, Mesh } from '../../src/mesh/index.ts';
import { isLive } from '../../src/swim/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { slowIt } from '../support/slow.ts';

const TAGS = { role: 'api' };
const LISTS: readonly (readonly [string, (mesh: Mesh) => readonly Member[]])[] = [
	['mesh.members', (mesh) => mesh.members],
	['group.members', (mesh) => mesh.group(TAGS).members],
];

describe.each(LISTS)('%s', (_, read) => {
	it('reuses its members while nothing changes, in an array that each caller may change', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startNodes(cluster, ['a', 'b', 'c'], { tags: TAGS });
			const mine = read(a) as Member[];
			expect(read(a)[0]).toBe(mine[0]);
			mine.reverse().push(a.self);
			expect(read(a).map(({ name }) => name)).toEqual(['a', 'b', 'c']);
		}));
});

describe('the cached members', () => {
	slowIt('equal the view at every moment, also in fields that change without an event', () =>
		runCluster({ onWarning: () => undefined }, async (cluster) => {
			const [a, b, c] = await startNodes(cluster, ['a', 'b', 'c', 'd', 'x'], { tags: TAGS });
			const compare = (): void => {
				const live = a.status.members.filter(isLive);
				expect(JSON.stringify([a.members, a.group(TAGS).members])).toBe(
					JSON.stringify([live, live.filter(({ tags }) => tags.role === TAGS.role)]),
				);
			};
			const compareUntil = (isDone: () => boolean): Promise<unknown> =>
				cluster.until(
					() => {
						compare();
						return isDone();
					},
					{ timeoutMs: 60_000 },
				);
			a.on('event', compare);
			const repair = cluster.link('x', ['a', 'b', 'c', 'd'], { loss: 0.5, tcpLoss: 0.5 });
			await compareUntil(() => a.member('x')?.degraded === true);
			repair();
			await compareUntil(() => a.member('x')?.degraded === undefined);
			void b.setTags({ role: 'store' });
			void c.leave();
			await compareUntil(() => a.group(TAGS).members.length === 3);
		}),
	);
});

/** Changes every field at every depth, as no caller should. */
function overwrite(data: object): void {
	for (const [name, value] of Object.entries(data)) {
		if (typeof value === 'object' && value !== null) overwrite(value);
		Reflect.set(data, name, 'edited');
	}
}

describe.each(['none', 'serf'] as const)('with compat %s, a caller who edits what it was given', (compat) => {
	it.each<[string, (mesh: Mesh) => void]>([
		['members', (mesh) => overwrite([mesh.members, mesh.group(TAGS).members])],
		['single members', (mesh) => overwrite([mesh.self, mesh.address, mesh.member('b')])],
		['routes', (mesh) => overwrite([mesh.route('key', 2), mesh.group(TAGS).replicas('key', 2)])],
		['the status', ({ status }) => overwrite([status.self, status.members, status.events.after(0)])],
		['events', (mesh) => ['join', 'update', 'event'].map((name) => mesh.on(name as 'event', overwrite))],
	])('does not disturb the node: %s', (_, edit) =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b'], { compat, tags: TAGS });
			const group = a.group(TAGS);
			expect(group.ring.size).toBe(2);
			const joined: string[] = [];
			edit(a);
			a.on('join', ({ name }) => joined.push(name));
			const c = await cluster.start({ name: 'c', compat, tags: TAGS });
			await cluster.until(() => joined.length > 0);
			edit(a);
			const received: string[] = [];
			for (const mesh of [a, b, c]) mesh.subscribe('evict', () => received.push(mesh.name));
			await a.publish('evict');
			await cluster.sleep(10_000);
			expect([joined, received.sort()]).toEqual([['c'], ['a', 'b', 'c']]);
			expect(group.route('key', 3)).toHaveLength(3);
			expect(a.member('b')).toMatchObject({ state: 'alive', address: { port: 7946 }, tags: TAGS });
		}),
	);
});

it('a registry removes an entry whose key a caller has edited', () =>
	runCluster({}, async (cluster) => {
		const online = (await cluster.start({ name: 'a' })).registry('online');
		const { remove } = online.add('room');
		overwrite(online.get('room'));
		remove();
		expect(online.keys()).toEqual([]);
	}));
