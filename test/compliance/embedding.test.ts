// The API for services, over real sockets: readiness, routing, ownership and shutdown.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { at, names, start } from '../support/mesh.ts';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';

const KEYS = Array.from({ length: 200 }, (_, i) => `user:${i}`);

describe('readiness', () => {
	it('is immediate for a node that is its own seed, and ready() waits for the member count', async () => {
		const port = await freePort();
		const seeds = [`127.0.0.1:${port}`];
		const a = await start('a', { port, seeds });
		expect(a.readiness).toEqual({ ready: true, reasons: [] });
		const all = [a, await start('b', { seeds }), await start('c', { seeds })];
		await Promise.all(all.map((mesh) => mesh.ready({ members: 3, signal: AbortSignal.timeout(15_000) })));
		expect(all.map(names)).toEqual(['a b c', 'a b c', 'a b c']);
	});

	it('ends when the node leaves', async () => {
		const a = await start('a');
		const waiting = a.ready({ members: 2 });
		const leaving = a.leave();
		expect(a.readiness).toEqual({ ready: false, reasons: ['This node is leaving.'] });
		await expect(waiting).rejects.toMatchObject({ code: 'MESH_STOPPED' });
		await leaving;
	});

	it('ends when the node loses a name conflict', async () => {
		const a = await start('a');
		const first = await start('b', { seeds: [at(a)] });
		await first.ready({ members: 2 });
		await start('b', { seeds: [at(a)] });
		await expect(first.ready({ members: 9 })).rejects.toMatchObject({ code: 'MESH_NAME_LOST' });
		expect(first.readiness.reasons).toEqual([expect.stringMatching(/^Another process at .* uses the name b\.$/)]);
	});
});

describe('routing', () => {
	it('gives each key the same single owner on all members', async () => {
		const a = await start('a');
		const all = [a, await start('b', { seeds: [at(a)] }), await start('c', { seeds: [at(a)], weight: 0 })];
		await Promise.all(all.map((mesh) => mesh.ready({ members: 3 })));
		for (const key of KEYS) {
			const [owner] = a.route(key);
			expect(all.map((mesh) => mesh.route(key)[0].name)).toEqual(all.map(() => owner.name));
			expect(all.filter((mesh) => mesh.owns(key)).map(({ name }) => name)).toEqual([owner.name]);
		}
		expect(a.route(42, 9)).toHaveLength(2);
		expect(a.route(42)).toEqual(a.route('42'));
	});

	it('avoids a crashed owner as soon as it is suspect, long before the ring does', async () => {
		const a = await start('a', { suspicionTimeoutMs: 60_000 });
		const b = await start('b', { seeds: [at(a)] });
		await a.ready({ members: 2 });
		const key = KEYS.find((each) => a.route(each)[0].name === 'b')!;
		await b.close();
		await until('a answers for b', () => a.owns(key));
		expect(a.ring.owner(key)).toBe('b');
		expect(a.route(key, 2).map(({ name, state }) => `${name} ${state}`)).toEqual(['a alive', 'b suspect']);
	});

	it('always returns a member, but a node that is leaving or has weight 0 owns no key', async () => {
		const a = await start('a', { weight: 0 });
		expect([a.route('x').map(({ name }) => name), a.owns('x')]).toEqual([['a'], false]);
		const b = await start('b');
		expect(b.owns('x')).toBe(true);
		const leaving = b.leave();
		expect([b.route('x').map(({ name }) => name), b.owns('x')]).toEqual([['b'], false]);
		await leaving;
		expect(() => a.route('x', 0)).toThrow(new RangeError('count: 0 is not a number of at least 1'));
		expect(() => a.owns(undefined as unknown as string)).toThrow(TypeError);
	});

	it('skips the local node while another process holds its name', async () => {
		const a = await start('a');
		const first = await start('b', { seeds: [at(a)] });
		await first.ready({ members: 2 });
		const key = KEYS.find((each) => first.owns(each))!;
		await start('b', { seeds: [at(a)] });
		await until('the name is lost', () => !first.readiness.ready);
		expect(first.owns(key)).toBe(false);
		expect(first.route(key)[0].name).toBe('a');
	});
});

describe('ownership', () => {
	/** A live set of the names of the members that are running the task for the key. */
	function workers(key: string, meshes: readonly Mesh[]): Set<string> {
		const working = new Set<string>();
		for (const mesh of meshes) {
			mesh.own(key, (signal) => {
				working.add(mesh.name);
				signal.addEventListener('abort', () => working.delete(mesh.name));
			});
		}
		return working;
	}

	it('runs a task on one member, and moves it when that member leaves or dies', async () => {
		const a = await start('a');
		const all = [a, await start('b', { seeds: [at(a)] }), await start('c', { seeds: [at(a)] })];
		await Promise.all(all.map((mesh) => mesh.ready({ members: 3 })));
		const line = a.ring.owners('report', 3);
		const [first, second] = line.map((name) => all.find((mesh) => mesh.name === name)!);
		const working = workers('report', all);
		const most: number[] = [];
		const now = (): string => [...working].join();
		const only = (name: string) => async (): Promise<boolean> => {
			most.push(working.size);
			return now() === name;
		};
		await until('the owner works', only(line[0]!));
		const goodbye = first!.leave();
		expect(now()).toBe('');
		await goodbye;
		await until('the next one works', only(line[1]!));
		await second!.close();
		expect(now()).toBe('');
		await until('the last one works', only(line[2]!));
		expect(Math.max(...most)).toBe(1);
	});

	it('is released before the leave is announced', async () => {
		const a = await start('a');
		const b = await start('b', { seeds: [at(a)] });
		await b.ready({ members: 2 });
		const key = KEYS.find((each) => b.owns(each))!;
		const log: string[] = [];
		b.own(key, async (signal) => {
			log.push('work has begun');
			await new Promise((resolve) => signal.addEventListener('abort', resolve));
			await new Promise((resolve) => setTimeout(resolve, 50));
			log.push('work has ended');
		});
		a.on('leave', ({ name }) => log.push(`${name} has left`));
		await until('b works', () => log.length > 0);
		await b.leave();
		await until('a sees the leave', () => log.length > 2);
		expect(log).toEqual(['work has begun', 'work has ended', 'b has left']);
	});

	it('does not block a leave when the task never ends', async () => {
		const a = await start('a', { leaveTimeoutMs: 100 });
		let working = false;
		a.own('k', () => {
			working = true;
			return new Promise(() => undefined);
		});
		await until('a works', () => working);
		expect(await a.leave()).toMatchObject({ told: 0, of: 0 });
	});

	it('emits rebalance with the old and the new ring', async () => {
		const a = await start('a');
		await a.ready();
		const moved: string[] = [];
		a.on('rebalance', (ring, before) => {
			moved.push(...KEYS.filter((key) => before.owner(key) === 'a' && ring.owner(key) !== 'a'));
		});
		const b = await start('b', { seeds: [at(a)] });
		await b.ready({ members: 2 });
		await until('a knows b', () => a.members.length === 2);
		expect(moved).toEqual(KEYS.filter((key) => b.ring.owner(key) === 'b'));
	});
});
