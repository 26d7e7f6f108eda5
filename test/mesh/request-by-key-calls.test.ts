// What the attempts of `requestByKey` share, how a call ends, and the member in the errors of requests.

import { AsyncLocalStorage } from 'node:async_hooks';
import { getEventListeners } from 'node:events';
import { describe, expect, it, vi } from 'vitest';
import { type Mesh, MeshError } from '../../src/mesh/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { errorOf, KEY, withOwners } from '../support/key-owners.ts';
import { followHeaders, onTrace } from '../support/traces.ts';

describe('all attempts', () => {
	it('have the key, the data and the options of the call', () =>
		withOwners({}, async ({ cluster, caller, route }) => {
			cluster.vanish(route[0]);
			const [key, bytes, object] = [Buffer.from(KEY), Buffer.from('one'), { n: 1 }];
			const options: { signal?: AbortSignal } = {};
			const replies = Promise.all([bytes, object].map((data) => caller.requestByKey(key, 'get', data, options)));
			for (let i = 0; caller.ring.owner(key) !== route[2]; i++) key.writeUInt32LE(i);
			bytes.fill(0);
			object.n = 2;
			options.signal = AbortSignal.abort();
			const texts = (await replies).map((reply) => `${reply.from} ${reply.text()}`);
			expect(texts).toEqual([`${route[1]} one`, `${route[1]} {"n":1}`]);
		}));

	it.each([1_500, '1500'])('share the timeout %j', (timeoutMs) =>
		withOwners({ workMs: 9_000 }, async ({ cluster, caller, route }) => {
			cluster.vanish(route[0]);
			const startedAt = cluster.now;
			const error = await errorOf(caller.requestByKey(KEY, 'get', '', { timeoutMs: timeoutMs as number }));
			expect(error).toMatchObject({ code: 'MESH_NO_ANSWER', member: route[1] });
			expect(cluster.now - startedAt).toBeCloseTo(1_500, -1);
		}),
	);

	it('end with the timeout while the only owner is suspect', () =>
		withOwners({ size: 1 }, async ({ cluster, caller, attempts }) => {
			cluster.vanish('s0');
			const error = await errorOf(caller.requestByKey(KEY, 'get', '', { timeoutMs: 2_000 }));
			expect([error.code, caller.member('s0')?.state, attempts()]).toEqual(['MESH_NO_ANSWER', 'suspect', 1]);
		}));

	it.each([1, 2])('end when the signal aborts during attempt %i', (attempt) =>
		withOwners({ workMs: 9_000 }, async ({ cluster, caller, route, runs }) => {
			const controller = new AbortController();
			const error = errorOf(caller.requestByKey(KEY, 'get', '', { signal: controller.signal }));
			await cluster.until(() => runs.length === 1);
			cluster.vanish(route[0]);
			await cluster.until(() => runs.length === attempt);
			const reason = new MeshError('MESH_BUSY', 'the member is leaving');
			const sent = vi.fn();
			onTrace('longbow-mesh:send', 'start', sent);
			controller.abort(reason);
			expect(await error).toBe(reason);
			await cluster.sleep(3_000);
			expect([sent.mock.calls.length, reason.member]).toEqual([0, undefined]);
		}),
	);

	it('are traced and counted as requests, in the async context of the call', () =>
		withOwners({}, async ({ cluster, caller, route, runs }) => {
			const context = new AsyncLocalStorage<string>();
			const received = followHeaders(({ method, to }) => ({ sent: `${method} ${to} ${context.getStore()}` }));
			const reply = context.run('order-7', () => caller.requestByKey(KEY, 'get'));
			await cluster.until(() => runs.length === 1);
			cluster.vanish(route[0]);
			await reply;
			context.disable();
			const expected = route.slice(0, 2).map((name) => `request ${name} order-7`);
			expect(received.map(({ headers }) => headers.sent)).toEqual(expected);
			expect(caller.status.messages?.topics?.total).toMatchObject({ requests: 2, errors: 1 });
		}));
});

describe('a call', () => {
	it('rejects invalid arguments without a request, also in a group without members', () =>
		withOwners({}, async ({ caller, runs }) => {
			for (const group of [caller, caller.group({ role: 'none' })]) {
				const call = (...all: unknown[]): Promise<unknown> => group.requestByKey(...(all as [string, string]));
				await expect(call(undefined, 'get')).rejects.toThrow('key: undefined is not a string');
				await expect(call(KEY)).rejects.toThrow('requestByKey: the topic undefined is not a string');
				await expect(call(KEY, 'get', 1n)).rejects.toThrow(TypeError);
				await expect(call(KEY, 'get', '', { timeoutMs: 0 })).rejects.toThrow('timeoutMs: 0 is not a number');
				await expect(call(KEY, 'get', '', { signal: {} })).rejects.toThrow('pass controller.signal');
				await expect(call(KEY, 'get', '', { signal: AbortSignal.abort('gone') })).rejects.toBe('gone');
			}
			expect(runs).toEqual([]);
		}));

	it('warns of an unknown option', () =>
		withOwners({}, async ({ caller, warnings }) => {
			await caller.requestByKey(KEY, 'get', '', { timeout: 1 } as object);
			expect(warnings).toEqual(['MESH_OPTION_UNKNOWN']);
		}));

	it('rejects in a group without an owner, where a mesh asks this node', () =>
		withOwners({ size: 1 }, async ({ cluster, caller }) => {
			caller.handle('get', () => 'here');
			cluster.kill('s0');
			const stores = caller.group({ role: 'store' });
			const options = { timeoutMs: 60_000 };
			const [error, reply] = await Promise.all([
				errorOf(stores.requestByKey(KEY, 'get', '', options)),
				caller.requestByKey(KEY, 'get', '', options),
			]);
			expect([error.code, error.member, reply.from]).toEqual(['MESH_NO_MEMBER', undefined, 'caller']);
			await caller.close();
			expect(await errorOf(stores.requestByKey(KEY, 'get'))).toMatchObject({ code: 'MESH_STOPPED' });
		}));

	it('advises starting an owner for a group that has none, also if it was made before the join', () =>
		withOwners({ size: 1 }, async ({ cluster }) => {
			const errors: Promise<MeshError>[] = [];
			const call = (mesh: Mesh): number => errors.push(errorOf(mesh.group({ role: 'none' }).requestByKey(KEY, 'get')));
			const late = await cluster.start({ name: 'late' }, call);
			await late.ready();
			call(late);
			const error = { code: 'MESH_NO_MEMBER', message: expect.stringContaining('start one') };
			expect(await Promise.all(errors)).toMatchObject([error, error]);
		}));

	it.each(['leave', 'close'] as const)('rejects after %s of its own node, and leaves no timer', (method) =>
		withOwners({ workMs: 9_000 }, async ({ cluster, caller, route, runs }) => {
			const error = errorOf(caller.requestByKey(KEY, 'get'));
			await cluster.until(() => runs.length === 1);
			await caller[method]();
			const stopped = { code: 'MESH_STOPPED', member: route[0] };
			expect([await error, await errorOf(caller.requestByKey(KEY, 'get'))]).toMatchObject([stopped, stopped]);
			expect([runs.length, (cluster as SimCluster).process('caller').loop.activeTimers]).toEqual([1, 0]);
		}),
	);

	it('is forgotten when it has ended', () =>
		withOwners({}, async ({ cluster, caller, route }) => {
			const { signal } = new AbortController();
			cluster.vanish(route[0]);
			await caller.requestByKey(KEY, 'get', '', { signal });
			const routing = vi.spyOn(caller, 'route');
			cluster.vanish(route[1]);
			await cluster.until(() => caller.member(route[1])?.state === 'suspect');
			expect([routing.mock.calls, getEventListeners(signal, 'abort')]).toEqual([[], []]);
		}));

	it('is repeated after the listeners have seen the suspicion, even if they throw', () =>
		withOwners({}, async ({ cluster, caller, route }) => {
			const order: string[] = [];
			caller.on('suspect', () => {
				order.push('suspect');
				throw new Error('a bug of the listener');
			});
			followHeaders(({ to }) => ({ n: `${order.push(to!)}` }));
			cluster.vanish(route[0]);
			await caller.requestByKey(KEY, 'get');
			expect(order).toEqual([route[0], 'suspect', route[1]]);
		}));

	it('is one of 5,000 that survive a lost host without a warning, and are repeated over several turns', () =>
		withOwners({ workMs: 1_000 }, async ({ cluster, caller, route, warnings }) => {
			const options = { signal: new AbortController().signal };
			const replies = Promise.all(Array.from({ length: 5_000 }, (_, i) => caller.requestByKey(i, 'get', i, options)));
			await cluster.sleep(100);
			const sentAt = new Map<number, number>();
			onTrace('longbow-mesh:send', 'start', () => sentAt.set(cluster.now, (sentAt.get(cluster.now) ?? 0) + 1));
			cluster.vanish(route[0]);
			expect((await replies).filter((reply, i) => reply.json() !== i)).toEqual([]);
			expect(Math.max(...sentAt.values())).toBe(250);
			expect(Math.max(...sentAt.keys()) - Math.min(...sentAt.keys())).toBeLessThan(20);
			expect([warnings, getEventListeners(options.signal, 'abort')]).toEqual([[], []]);
		}));
});

describe('the error of `request` names its member', () => {
	it('whatever its code', () =>
		withOwners({ workMs: 9_000 }, async ({ cluster, caller }) => {
			cluster.node('s1').handle('forward', () => cluster.node('s1').request('s2', 'other'));
			cluster.node('s1').handle('fail', () => Promise.reject(new Error('no')));
			const calls = ['nobody get', 's0 get', 's0 other', 's1 forward', 's1 fail'].map((call) => call.split(' '));
			const errors = await Promise.all(calls.map(([to, topic]) => errorOf(caller.request(to!, topic!))));
			expect(errors.map(({ code, member }) => `${code} ${member}`)).toEqual([
				'MESH_NO_MEMBER nobody',
				'MESH_NO_ANSWER s0',
				'MESH_NO_HANDLER s0',
				'MESH_NO_HANDLER s1',
				'MESH_HANDLER_FAILED s1',
			]);
		}));

	it('unless a handler of this node in a Serf cluster has frozen it', () =>
		withOwners({ options: { compat: 'serf' } }, async ({ caller }) => {
			const declined = Object.freeze(new MeshError('MESH_NO_HANDLER'));
			caller.handle('get', () => Promise.reject(declined));
			expect(await errorOf(caller.request('caller', 'get'))).toBe(declined);
		}));
});
