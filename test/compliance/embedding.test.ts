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
		const leaving = first!.leave();
		expect(now()).toBe('');
		await leaving;
		await until('the next one works', only(line[1]!));
		await second!.close();
		expect(now()).toBe('');
		await until('the last one works', only(line[2]!));
		expect(Math.max(...most)).toBe(1);
	});
});
