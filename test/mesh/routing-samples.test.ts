// Runs the samples of the manual's pages on routing, state and registries in simulated time.

import { EventEmitter } from 'node:events';
import { expect, it, vi } from 'vitest';
import { xxHash32 } from '../../src/exports/swim.ts';
import { runCluster } from '../../src/testing/index.ts';
import { MemoryTable } from '../manual/memory-table.ts';
import { loadRecipe } from '../manual/rooms-recipe.ts';
import { runSample } from '../support/samples.ts';
import { converged, startNodes } from '../support/simulated.ts';

it('a request by key is served by the owner', () =>
	runCluster({}, async (cluster) => {
		const [owner, mesh] = await startNodes(cluster, ['c', 'a']);
		const log = vi.fn();
		for (const each of [owner, mesh])
			await runSample('docs/guide/routing.md', "handle('profile'", { mesh: each, console: { log } });
		const reply = { user: 'user:42', servedBy: 'c' };
		expect(log.mock.calls).toEqual([[reply], [reply]]);
	}));

it('a node asks a group that it does not belong to, unless that group is empty', () =>
	runCluster({}, async (cluster) => {
		const [mesh] = await startNodes(cluster, ['api']);
		const ask = () => runSample<string>('docs/guide/routing.md', "role: 'worker'", { mesh }, 'reply.from');
		await expect(ask()).rejects.toMatchObject({ code: 'MESH_NO_MEMBER' });
		const [worker] = await startNodes(cluster, ['worker'], { tags: { role: 'worker' } });
		worker.handle('encode', () => 'done');
		expect(await ask()).toBe('worker');
	}));

it('a write reaches one store in each zone', () =>
	runCluster({}, async (cluster) => {
		const [mesh] = await startNodes(cluster, ['api']);
		for (const zone of ['east', 'west']) {
			const stores = await startNodes(cluster, [`${zone}-1`, `${zone}-2`], { tags: { role: 'store', zone } });
			for (const store of stores) store.handle('put', () => zone);
		}
		const zones = 'results.map(({ value }) => value.text()).sort()';
		expect(await runSample('docs/guide/routing.md', "spread: 'zone'", { mesh }, zones)).toEqual(['east', 'west']);
	}));

it('a room has its first edit', () =>
	runCluster({}, async (cluster) => {
		const [mesh] = await startNodes(cluster, ['a', 'b']);
		const { createRooms } = await loadRecipe();
		const table = new MemoryTable();
		createRooms(cluster.node('b'), table);
		const scope = { mesh, createRooms, createTable: () => table, pg: { Pool: EventEmitter } };
		const room = await runSample('docs/services/state.md', 'rooms.edit', scope, '{ result, version, state }');
		expect(room).toEqual({ result: 'accepted', version: 1, state: { moves: [{ player: 'ada', move: 'e4' }] } });
	}));

it('each shard is planned again when a member joins', () =>
	runCluster({}, async (cluster) => {
		const [stores] = await startNodes(cluster, ['a', 'b']);
		const shards = new Map<number, string[]>();
		const scope = { stores, xxHash32, plan: shards.set.bind(shards) };
		const shard = await runSample<number>('docs/services/state.md', 'shardOf', scope, "shardOf('user:42')");
		await cluster.start({ name: 'c' });
		await converged(cluster);
		expect(shards.size).toBe(256);
		expect(shards.get(shard)?.sort()).toEqual(['a', 'b', 'c']);
	}));

it('a user is online until the connection closes or its process crashes', () =>
	runCluster({}, async (cluster) => {
		const [a, b] = await startNodes(cluster, ['a', 'b']);
		const socket = new EventEmitter();
		const enter = (scope: object) =>
			runSample<string[]>('docs/services/registries.md', 'online.add', { room: 'lobby', ...scope }, 'users.sort()');
		expect(await enter({ mesh: a, user: 'ada', socket: new EventEmitter() })).toEqual(['ada']);
		expect(await enter({ mesh: b, user: 'bob', socket })).toEqual(['ada', 'bob']);
		cluster.kill('a');
		await cluster.until(() => b.registry('online').members('lobby').join() === 'b');
		socket.emit('close');
		expect(b.registry('online').keys()).toEqual([]);
	}));
