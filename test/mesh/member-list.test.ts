// `members` of a node and of a group is cached, but always current and private to each caller.

import { describe, expect, it } from 'vitest';
import type { Member, Mesh } from '../../src/mesh/index.ts';
import { isLive } from '../../src/swim/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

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
	it('equal the view at every moment, also in fields that change without an event', () =>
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
		}));
});
