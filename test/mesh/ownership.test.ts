// Routing and ownership while members join, leave and crash.

import { describe, expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';

const KEYS = Array.from({ length: 200 }, (_, i) => `user:${i}`);

describe('routing', () => {
	it('avoids a crashed owner as soon as it is suspect, long before the ring does', () =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a', suspicionTimeoutMs: 60_000 });
			const b = await cluster.start({ name: 'b' });
			await a.ready({ members: 2 });
			const key = KEYS.find((each) => a.route(each)[0].name === 'b')!;
			await b.close();
			await cluster.until(() => a.owns(key));
			expect(a.ring.owner(key)).toBe('b');
			expect(a.route(key, 2).map(({ name, state }) => `${name} ${state}`)).toEqual(['a alive', 'b suspect']);
		}));

	it('a closed node owns no key, although its ring still lists it', () =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a' });
			expect(a.owns('x')).toBe(true);
			await a.close();
			expect([a.ring.owner('x'), a.owns('x')]).toEqual(['a', false]);
		}));

	it('always returns a member, but a node that is leaving or has weight 0 owns no key', () =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a', weight: 0 });
			expect([a.route('x').map(({ name }) => name), a.owns('x')]).toEqual([['a'], false]);
			const b = await cluster.start({ name: 'b', seeds: [] });
			expect(b.owns('x')).toBe(true);
			const leaving = b.leave();
			expect([b.route('x').map(({ name }) => name), b.owns('x')]).toEqual([['b'], false]);
			await leaving;
			expect(() => a.route('x', 0)).toThrow(new RangeError('count: 0 is not a number of at least 1'));
			expect(() => a.owns(undefined as unknown as string)).toThrow(TypeError);
		}));
});

describe('ownership', () => {
	it('is released before the leave is announced', () =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a' });
			const b = await cluster.start({ name: 'b' });
			await b.ready({ members: 2 });
			const key = KEYS.find((each) => b.owns(each))!;
			const steps: string[] = [];
			b.own(key, async (signal) => {
				steps.push('work has begun');
				await new Promise((resolve) => signal.addEventListener('abort', resolve));
				await cluster.sleep(50);
				steps.push('work has ended');
			});
			a.on('leave', ({ name }) => steps.push(`${name} has left`));
			await cluster.until(() => steps.length > 0);
			await b.leave();
			await cluster.until(() => steps.length > 2);
			expect(steps).toEqual(['work has begun', 'work has ended', 'b has left']);
		}));

	it('does not block a leave when the task never ends', () =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a', leaveTimeoutMs: 100 });
			let working = false;
			a.own('k', () => {
				working = true;
				return new Promise(() => undefined);
			});
			await cluster.until(() => working);
			expect(await a.leave()).toMatchObject({ told: 0, of: 0 });
		}));

	it('emits rebalance with the old and the new ring', () =>
		runCluster({}, async (cluster) => {
			const a = await cluster.start({ name: 'a' });
			await a.ready();
			const moved: string[] = [];
			a.on('rebalance', (ring, before) => {
				moved.push(...KEYS.filter((key) => before.owner(key) === 'a' && ring.owner(key) !== 'a'));
			});
			const b = await cluster.start({ name: 'b' });
			await b.ready({ members: 2 });
			await cluster.until(() => a.members.length === 2);
			expect(moved).toEqual(KEYS.filter((key) => b.ring.owner(key) === 'b'));
		}));
});
