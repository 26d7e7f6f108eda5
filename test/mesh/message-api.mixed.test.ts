// Arguments, results and errors of publish, send, request, query and handle.

import { getEventListeners } from 'node:events';
import { runInNewContext } from 'node:vm';
import { describe, expect, it, vi } from 'vitest';
import { type Mesh, MeshError } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { slowIt } from '../support/slow.ts';

type Nodes = Readonly<Record<'a' | 'b' | 'c', Mesh>> & { readonly cluster: TestCluster; readonly warnings: string[] };

/** Runs a test on three simulated nodes. */
function withNodes(test: (nodes: Nodes) => unknown): Promise<void> {
	const warnings: string[] = [];
	return runCluster({ onWarning: ({ code }) => warnings.push(code) }, async (cluster) => {
		const [a, b, c] = await startNodes(cluster, ['a', 'b', 'c']);
		await test({ a, b, c, cluster, warnings });
	});
}

const never = (): Promise<never> => new Promise(() => undefined);

describe('publish', () => {
	it('delivers to the other members and to this node', () =>
		withNodes(async ({ a }) => {
			const received: unknown[] = [];
			a.subscribe('evict', (message) => received.push([message.from, message.text()]));
			expect(await a.publish('evict', 'user:42')).toEqual({ told: 2, of: 2 });
			expect(received).toEqual([['a', 'user:42']]);
		}));

	it('delivers each message once to a wildcard subscriber', () =>
		withNodes(async ({ a }) => {
			const received: string[] = [];
			a.subscribe('*', ({ topic }) => received.push(topic));
			for (const topic of ['a', 'b', '*']) await a.publish(topic);
			expect(received).toEqual(['a', 'b', '*']);
		}));

	it('runs no subscriber before it returns, and calls each as often as it subscribed', () =>
		withNodes(async ({ a }) => {
			const listener = vi.fn();
			const end = a.subscribe('t', listener);
			a.subscribe('t', listener);
			const published = a.publish('t');
			expect(listener).not.toHaveBeenCalled();
			await published;
			expect(listener).toHaveBeenCalledTimes(2);
			end();
			end();
			await a.publish('t');
			expect(listener).toHaveBeenCalledTimes(3);
		}));

	it.each([
		['text', 'text'],
		[new Uint8Array([0x7b, 0x7d]), '{}'],
		[{ id: 42 }, '{"id":42}'],
		[runInNewContext('Uint8Array.of(0x61)'), 'a'],
		[{ set: new Set([1]), bytes: Uint8Array.of(7) }, '{"set":{},"bytes":{"0":7}}'],
		[{}, '{}'],
		[Object.create(null), '{}'],
		[null, 'null'],
		[undefined, ''],
	])('sends %j as %j', (data, text) =>
		withNodes(async ({ a }) => {
			const received: string[] = [];
			a.subscribe('t', (message) => received.push(message.text()));
			await a.publish('t', data);
			expect(received).toEqual([text]);
		}),
	);

	it.each([
		[new Map([[1, 2]]), 'Map'],
		[Promise.resolve(1), 'Promise'],
		[new Uint16Array(1), 'Uint16Array'],
		[new ArrayBuffer(1), 'ArrayBuffer'],
		[() => 1, 'Function'],
	])('rejects %s, which JSON cannot represent', (data, kind) =>
		withNodes(async ({ a }) => {
			await expect(a.publish('t', data)).rejects.toThrow(new RegExp(`^data of type ${kind} cannot be sent`));
		}),
	);

	it.each(['', 'x'.repeat(129), 'é'.repeat(65)])('rejects the topic %j', (topic) =>
		withNodes(async ({ a }) => {
			await expect(a.publish(topic)).rejects.toThrow(/^publish: the topic .* is not 1 to 128 bytes long$/);
		}),
	);

	slowIt('rejects more than 8 MiB', () =>
		withNodes(async ({ a }) => {
			await expect(a.publish('t', new Uint8Array(8_388_609))).rejects.toThrow(RangeError);
			expect(await a.publish('t', new Uint8Array(8_388_608))).toEqual({ told: 2, of: 2 });
		}),
	);

	it('copies the data before it returns', () =>
		withNodes(async ({ a, b }) => {
			const received: number[] = [];
			for (const mesh of [a, b]) mesh.subscribe('t', ({ bytes }) => received.push(...bytes));
			const data = Uint8Array.of(1);
			await Promise.all([a.publish('t', data), a.publish('t', data.fill(2))]);
			expect(received).toEqual([1, 2, 1, 2]);
		}));

	it('reports a subscriber that fails, and calls the others', () =>
		withNodes(async ({ a, warnings }) => {
			const listener = vi.fn();
			a.subscribe('t', async () => {
				throw new Error('no');
			});
			a.subscribe('t', listener);
			await a.publish('t');
			expect(warnings).toEqual(['MESH_LISTENER_FAILED']);
			expect(listener).toHaveBeenCalledOnce();
		}));
});

describe('send', () => {
	it('delivers to the subscribers of one member', () =>
		withNodes(async ({ a, b, c }) => {
			const received: string[] = [];
			for (const mesh of [a, b, c]) mesh.subscribe('t', ({ from }) => received.push(`${from} to ${mesh.name}`));
			for (const to of [b.self, 'a']) expect(await a.send(to, 't')).toEqual({ told: 1, of: 1 });
			expect(await a.send('unknown', 't')).toEqual({ told: 0, of: 1 });
			expect(received).toEqual(['a to b', 'a to a']);
		}));

	it('is rejected in a Serf cluster', () =>
		withNodes(async ({ cluster }) => {
			const serf = await cluster.start({ name: 'serf', compat: 'serf' });
			await expect(serf.send('a', 't')).rejects.toThrow(TypeError);
		}));
});

describe('signal', () => {
	it('rejects pending and later calls with its reason, through one listener', () =>
		withNodes(async ({ a, b, cluster }) => {
			const handler = vi.fn(never);
			b.handle('t', handler);
			const controller = new AbortController();
			const { signal } = controller;
			const calls = () => Promise.allSettled([a.request('b', 't', 1, { signal }), a.query('t', 1, { signal })]);
			const pending = calls();
			expect(getEventListeners(signal, 'abort')).toHaveLength(1);
			controller.abort('cancelled');
			expect([...(await pending), ...(await calls())]).toEqual(
				Array(4).fill({ status: 'rejected', reason: 'cancelled' }),
			);
			await cluster.sleep(100);
			expect(handler).not.toHaveBeenCalled();
		}));

	it('keeps no listener after the call', () =>
		withNodes(async ({ a }) => {
			const { signal } = new AbortController();
			await a.query('t', 1, { signal });
			expect(getEventListeners(signal, 'abort')).toEqual([]);
		}));
});

describe('request', () => {
	it.each([undefined, Object.create(null), Symbol('s')])('rejects if the handler throws a non-error (%#)', (value) =>
		withNodes(async ({ a, b }) => {
			b.handle('t', () => Promise.reject(value));
			await expect(a.request('b', 't')).rejects.toMatchObject({ code: 'MESH_HANDLER_FAILED' });
		}),
	);

	it('resolves to the reply of the member', () =>
		withNodes(async ({ a, b }) => {
			b.handle('user', (message) => ({ name: message.json<{ id: number }>().id === 42 && 'Ada' }));
			const answer = await a.request(b.self, 'user', { id: 42 });
			expect([answer.from, answer.topic, answer.json()]).toEqual(['b', 'user', { name: 'Ada' }]);
		}));

	it('handles a request to this node locally', () =>
		withNodes(async ({ a }) => {
			a.handle('double', (message) => message.json<number>() * 2);
			expect((await a.request('a', 'double', 21)).json()).toBe(42);
			expect(a.status.counters.traffic.user.packetsSent).toBe(0);
		}));

	it('resolves to undefined where the handler returns nothing', () =>
		withNodes(async ({ a }) => {
			a.handle('t', () => undefined);
			expect((await a.request('a', 't')).json()).toBeUndefined();
		}));

	it.each([
		['b', 'MESH_NO_ANSWER', 'b did not reply to "t" in time'],
		['c', 'MESH_NO_ANSWER', 'c is dead'],
		['e', 'MESH_NO_MEMBER', 'no member "e"'],
		['a', 'MESH_NO_HANDLER', 'the member has no handler for "t"'],
	])('rejects when %s cannot reply: %s', (to, code, message) =>
		withNodes(async ({ a, b, cluster }) => {
			b.handle('t', never);
			cluster.kill('c');
			await cluster.until(() => a.members.length === 2);
			await expect(a.request(to, 't')).rejects.toMatchObject({ code, message });
		}),
	);

	it('rejects with the error of the handler', () =>
		withNodes(async ({ a }) => {
			a.handle('t', () => {
				throw new Error('no such user');
			});
			await expect(a.request('a', 't')).rejects.toMatchObject({
				code: 'MESH_HANDLER_FAILED',
				message: 'no such user',
			});
		}));

	it('times out if a local handler never returns', () =>
		withNodes(async ({ a }) => {
			a.handle('t', never);
			await expect(a.request('a', 't', 1, { timeoutMs: 5 })).rejects.toMatchObject({ code: 'MESH_NO_ANSWER' });
		}));

	it.each([0, Number.NaN, Number.POSITIVE_INFINITY])('rejects a timeout of %s', (timeoutMs) =>
		withNodes(async ({ a }) => {
			await expect(a.request('b', 't', 1, { timeoutMs })).rejects.toThrow(RangeError);
		}),
	);

	it('rejects a target that is not a member or a name', () =>
		withNodes(async ({ a, b }) => {
			await expect(a.request([b.self] as never, 't')).rejects.toThrow(/^request: .* is not a member/);
		}));
});

describe('query', () => {
	it('has one result for each member, this one included', () =>
		withNodes(async ({ a, b }) => {
			b.handle('load', () => 1);
			a.handle('load', () => 2);
			const results = await a.query('load');
			expect(results.map((each) => (each.status === 'fulfilled' ? each.value.json() : each.reason))).toEqual([
				2,
				1,
				expect.objectContaining({ code: 'MESH_NO_HANDLER' }),
			]);
			expect(results.map(({ from }) => from)).toEqual(['a', 'b', 'c']);
		}));

	it('queries each member in `to` once', () =>
		withNodes(async ({ a, c }) => {
			c.handle('load', () => 1);
			const results = await a.query('load', undefined, { to: ['c', c.self] });
			expect(results).toMatchObject([{ from: 'c', status: 'fulfilled' }]);
		}));

	it('accepts a single name or member as `to`', () =>
		withNodes(async ({ a, b }) => {
			expect(await a.query('load', undefined, { to: 'api-2' })).toMatchObject([{ from: 'api-2' }]);
			expect(await a.query('load', undefined, { to: b.self as never })).toMatchObject([{ from: 'b' }]);
		}));

	it('has no results if `to` is empty', () =>
		withNodes(async ({ a }) => {
			expect(await a.query('load', undefined, { to: [] })).toEqual([]);
		}));
});

describe('handle', () => {
	it('rejects a second handler until the first is removed', () =>
		withNodes(({ a }) => {
			const end = a.handle('t', () => 1);
			expect(() => a.handle('t', () => 2)).toThrow(TypeError);
			end();
			a.handle('t', () => 2);
			end();
			expect(() => a.handle('t', () => 3)).toThrow(TypeError);
		}));

	it('passes unhandled topics to the wildcard handler, which can decline them', () =>
		withNodes(async ({ a }) => {
			a.handle('load', () => 1);
			a.handle('*', ({ topic }) => {
				if (topic === 'disk') return 2;
				throw new MeshError('MESH_NO_HANDLER', `no script for ${topic}`);
			});
			expect((await a.request('a', 'load')).json()).toBe(1);
			expect((await a.request('a', 'disk')).json()).toBe(2);
			await expect(a.request('a', 'cpu')).rejects.toMatchObject({
				code: 'MESH_NO_HANDLER',
				message: 'no script for cpu',
			});
		}));

	slowIt('handles at most 2,048 requests of a topic at a time', () =>
		withNodes(async ({ a, b }) => {
			let finish = (): void => undefined;
			const done = new Promise<void>((resolve) => {
				finish = resolve;
			});
			a.handle('t', () => done);
			const answers = Array.from({ length: 2_048 }, () => b.request('a', 't'));
			await expect(b.request('a', 't')).rejects.toMatchObject({ code: 'MESH_BUSY' });
			a.handle('other', () => 1);
			expect((await b.request('a', 'other')).json()).toBe(1);
			finish();
			await Promise.all(answers);
			expect((await a.request('a', 't')).bytes).toHaveLength(0);
		}),
	);
});
