// Messages and requests wait until their node has exchanged its state with a member, or has found that it is alone.

import { AsyncLocalStorage } from 'node:async_hooks';
import { getEventListeners } from 'node:events';
import { describe, expect, it, vi } from 'vitest';
import { publishWithin } from '../../agent/daemon/publish.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { errorOf, never } from '../support/key-owners.ts';
import { converged } from '../support/simulated.ts';
import { followHeaders } from '../support/traces.ts';

const STORE = { role: 'store' };
const MIB = 1_048_576;

interface Scene {
	readonly cluster: TestCluster;
	/** A node that cannot reach the members `a` and `b`, and whose discovery never finds it to be alone. */
	readonly mesh: Mesh;
	/** The data of the messages and requests that each node has got. */
	readonly got: Record<'a' | 'b' | 'new', string[]>;
	readonly warnings: string[];
	/** Lets the node reach the members. */
	join(): Promise<unknown>;
}

function withNewNode(test: (scene: Scene) => Promise<void>, options: Omit<NodeOptions, 'name'> = {}): Promise<void> {
	const warnings: string[] = [];
	return runCluster({ onWarning: ({ message }) => warnings.push(message) }, async (cluster) => {
		const got: Scene['got'] = { a: [], b: [], new: [] };
		const serve = (mesh: Mesh): void => {
			const list = got[mesh.name as 'a'];
			mesh.subscribe('note', (message) => list.push(message.text()));
			mesh.handle('ask', (message) => list.push(message.text()));
			mesh.handle('hang', () => cluster.sleep(60_000));
		};
		for (const name of ['a', 'b']) await cluster.start({ name, tags: STORE, ...options }, serve);
		await converged(cluster);
		const health = { provider: 'silent', addresses: [], answeredAtMs: undefined, errors: 0, problem: undefined };
		const silent = { name: 'silent', health, watch: () => ({ [Symbol.asyncIterator]: () => ({ next: never }) }) };
		const mesh = await cluster.start({ name: 'new', discovery: [silent], ...options }, serve);
		await test({ cluster, mesh, got, warnings, join: () => mesh.join(['a']) });
	});
}

describe('after the join, an early call', () => {
	it.each([{}, { streams: false }, { compat: 'serf' }] as const)('reaches its members with the options %j', (options) =>
		withNewNode(async ({ cluster, mesh, got, warnings, join }) => {
			const keys = Array.from({ length: 20 }, (_, i) => i);
			const byKey = Promise.all(keys.map((key) => mesh.requestByKey(key, 'ask')));
			const calls = Promise.all([mesh.query('ask'), mesh.request('b', 'ask'), mesh.publish('note', 'hello')]);
			await cluster.sleep(1_000);
			await join();
			const [results, reply, receipt] = await calls;
			await converged(cluster);
			expect((await byKey).map(({ from }) => from)).toEqual(keys.map((key) => cluster.node('a').ring.owner(key)));
			expect(results).toMatchObject(['a', 'b', 'new'].map((from) => ({ from, status: 'fulfilled' })));
			expect([reply.from, receipt.of, warnings]).toEqual(['b', 2, []]);
			for (const list of Object.values(got)) expect(list).toContain('hello');
		}, options),
	);

	it('reaches the members that its group has then, or those that its list had at the call', () =>
		withNewNode(async ({ mesh, got, join }) => {
			const [stores, list] = [mesh.group(STORE), ['a']];
			const calls = Promise.all([
				mesh.publish('note', 'group', { to: stores }),
				mesh.publish('note', 'list', { to: list }),
				mesh.query('ask', 'list query', { to: list.values() }),
			]);
			const reply = stores.requestByKey('key', 'ask', 'key');
			list.push('b');
			await join();
			await calls;
			expect((await reply).from).toBe(stores.ring.owner('key'));
			const withoutKey = (texts: string[]): string[] => texts.filter((text) => text !== 'key');
			expect(Object.values(got).map(withoutKey)).toEqual([['group', 'list', 'list query'], ['group'], []]);
		}));

	it('keeps its data, and its place before the calls of listeners and those to known members', () =>
		withNewNode(async ({ cluster, mesh, got, join }) => {
			const bytes = Buffer.from('1');
			const calls = [
				() => mesh.publish('note', bytes),
				() => mesh.send('new', 'note', bytes),
				() => mesh.send('a', 'note', bytes),
				() => mesh.request('a', 'ask', bytes),
				() => mesh.query('ask', bytes),
			];
			for (const call of calls) {
				void call();
				bytes[0]!++;
			}
			mesh.on('join', ({ name }) => name === 'a' && mesh.publish('note', 'joined'));
			await join();
			await cluster.sleep(1_000);
			expect([got.a, got.new]).toEqual([
				['1', '3', '4', '5', 'joined'],
				['1', '2', '5', 'joined'],
			]);
		}));

	it('has only the rest of its timeout', () =>
		withNewNode(async ({ cluster, mesh, join }) => {
			const options = { timeoutMs: 2_000 };
			const startedAt = cluster.now;
			const calls = [
				errorOf(mesh.request('a', 'hang', '', options)),
				errorOf(mesh.requestByKey('key', 'hang', '', options)),
				mesh.query('hang', '', options),
				mesh.publish('note', '', options),
			];
			const times = Promise.all(calls.map((call) => call.then(() => Math.round(cluster.now - startedAt))));
			await cluster.sleep(1_000);
			cluster.pause('b');
			await join();
			expect(await times).toEqual([2_000, 2_000, 2_000, 2_000]);
			expect(await calls[3]).toEqual({ told: 1, of: 2 });
		}));

	it('is traced once, in the async context of the call', () =>
		withNewNode(async ({ mesh, join }) => {
			const context = new AsyncLocalStorage<string>();
			const received = followHeaders(() => ({ order: context.getStore() ?? 'none' }));
			const calls = [
				context.run('first', () => mesh.send('a', 'note')),
				context.run('second', () => mesh.requestByKey('key', 'ask')),
			];
			await join();
			await Promise.all(calls);
			context.disable();
			expect(received.map(({ headers }) => headers.order).sort()).toEqual(['first', 'second']);
		}));

	it('reaches all members if it is the event of an agent with a time limit', () =>
		withNewNode(async ({ mesh, join }) => {
			const answer = publishWithin(mesh, 'note', 'deploy', 5_000);
			await join();
			expect(await answer).toEqual({ told: 2, of: 2, received: ['a', 'b'], unconfirmed: [] });
		}));

	it('is sent although `leave` was called right after it', () =>
		withNewNode(async ({ cluster, got, warnings }) => {
			const mesh = await cluster.start({ name: 'brief', seeds: ['a'] }, (brief) => {
				void brief.publish('note', 'goodbye');
				void brief.leave();
			});
			await mesh.leave();
			expect([got.a, got.b, warnings]).toEqual([['goodbye'], ['goodbye'], []]);
		}));

	it('is sent if the node finds itself alone while it leaves', () =>
		runCluster({ onWarning: () => undefined }, async (cluster) => {
			const heard: string[] = [];
			const first = await cluster.start({ name: 'first', seeds: ['192.0.2.1'] });
			first.subscribe('note', (message) => void heard.push(message.text()));
			await cluster.sleep(2_000);
			void first.publish('note', 'goodbye');
			await first.leave();
			expect(heard).toEqual(['goodbye']);
		}));
});

describe('a call does not wait', () => {
	it('on a node without peers', () =>
		runCluster({}, async (cluster) => {
			const mesh = await cluster.start({ name: 'only' }, (only) => only.handle('ask', () => 'here'));
			expect((await mesh.requestByKey('key', 'ask', '', { timeoutMs: 10 })).text()).toBe('here');
		}));

	it('if its recipients are known, and no other call waits', () =>
		withNewNode(async ({ mesh, got }) => {
			await mesh.request('new', 'ask', 'request');
			await mesh.publish('note', 'list', { to: ['new'] });
			expect(got.new).toEqual(['request', 'list']);
		}));

	it('for the other seeds of a node that members already route keys to', () =>
		runCluster({ onWarning: () => undefined }, async (cluster) => {
			const gone = Array.from({ length: 200 }, (_, i) => `192.0.2.${i + 1}`);
			const first = await cluster.start({ name: 'first', seeds: ['second'] });
			const second = await cluster.start({ name: 'second', seeds: ['first', ...gone] });
			await first.ready({ members: 2 });
			expect(await second.publish('note', '', { timeoutMs: 100 })).toEqual({ told: 1, of: 1 });
			expect(second.readiness.ready).toBe(false);
		}));

	it('longer than until the first node of a cluster is ready', () =>
		runCluster({ onWarning: () => undefined }, async (cluster) => {
			// No other timer of the node is due when it becomes ready.
			const mesh = await cluster.start({ name: 'first', seeds: ['192.0.2.1'], protocolPeriodMs: 7_000 });
			mesh.handle('ask', () => mesh.readiness.ready);
			const reply = mesh.requestByKey('key', 'ask');
			await mesh.ready();
			const readyAt = cluster.now;
			expect((await reply).json()).toBe(true);
			expect(cluster.now - readyAt).toBeLessThan(2);
		}));
});

describe('while the node cannot join,', () => {
	it('a request fails at its timeout with the reason, and never runs', () =>
		withNewNode(async ({ cluster, mesh, got, join }) => {
			const options = { timeoutMs: 500 };
			const startedAt = cluster.now;
			const error = { code: 'MESH_NO_MEMBER', message: expect.stringContaining('silent has not answered') };
			const results = await Promise.all([
				errorOf(mesh.requestByKey('key', 'ask', '', options)),
				errorOf(mesh.request('a', 'ask', '', options)),
				mesh.query('ask', '', options),
			]);
			const ofQuery = [{ from: 'new', status: 'rejected', reason: error }];
			expect(results).toMatchObject([error, { ...error, member: 'a' }, ofQuery]);
			expect(cluster.now - startedAt).toBeCloseTo(500, -1);
			await join();
			await cluster.sleep(1_000);
			expect(got).toEqual({ a: [], b: [], new: [] });
		}));

	it('a request ends when its signal aborts, and never runs', () =>
		withNewNode(async ({ cluster, mesh, got, join }) => {
			const controller = new AbortController();
			const { signal } = controller;
			const calls = [mesh.requestByKey('key', 'ask', '', { signal }), mesh.query('ask', '', { signal })];
			controller.abort('gone');
			expect(await Promise.allSettled(calls)).toMatchObject([{ reason: 'gone' }, { reason: 'gone' }]);
			await join();
			await cluster.sleep(1_000);
			expect([got, getEventListeners(signal, 'abort')]).toEqual([{ a: [], b: [], new: [] }, []]);
		}));

	it('a message stays held after its timeout', () =>
		withNewNode(async ({ cluster, mesh, got, join }) => {
			const startedAt = cluster.now;
			expect(await mesh.send('a', 'note', 'late', { timeoutMs: 250 })).toEqual({ told: 0, of: 1 });
			expect(cluster.now - startedAt).toBeCloseTo(250, -1);
			await cluster.sleep(25_000);
			await join();
			await cluster.until(() => got.a.includes('late'));
		}));

	it('the event of an agent is refused with the reason, and never sent', () =>
		withNewNode(async ({ cluster, mesh, got, join }) => {
			vi.useFakeTimers({ toFake: ['setTimeout'] });
			const error = publishWithin(mesh, 'note', 'deploy', 5_000).catch((reason) => reason);
			vi.runAllTimers().useRealTimers();
			expect(await error).toMatchObject({
				code: 'MESH_BUSY',
				message: expect.stringMatching(/not sent.*silent has not/),
			});
			await join();
			await cluster.sleep(5_000);
			expect(got.a).toEqual([]);
		}));

	it('a message is dropped after 30 s, with a warning that gives the reason', () =>
		withNewNode(async ({ cluster, mesh, got, warnings }) => {
			const startedAt = cluster.now;
			expect(await mesh.publish('note')).toEqual({ told: 0, of: 1 });
			expect(cluster.now - startedAt).toBeCloseTo(30_000, -1);
			expect(warnings).toContainEqual(expect.stringMatching(/"note" was dropped.*silent has not answered/));
			expect(got.new).toEqual([]);
		}));

	it('the held calls take at most 128 MiB, and free them when they end', () =>
		withNewNode(async ({ mesh, warnings }) => {
			const data = new Uint8Array(8 * MIB);
			const call = (): Promise<string> => errorOf(mesh.request('a', 'ask', data)).then(({ code }) => code);
			const codes = Promise.all(Array.from({ length: 16 }, call));
			expect(await mesh.send('a', 'note', data)).toEqual({ told: 0, of: 1 });
			expect(warnings).toEqual([expect.stringContaining('too many calls wait')]);
			expect((await codes).slice(14)).toEqual(['MESH_NO_MEMBER', 'MESH_BUSY']);
			expect(await call()).toBe('MESH_NO_MEMBER');
		}));

	it.each([
		['leave', 3_000],
		['close', 0],
	] as const)('%s ends the calls after %i ms, warns once of the messages, and leaves no timer', (method, ms) =>
		withNewNode(async ({ cluster, mesh, warnings }) => {
			const startedAt = cluster.now;
			const options = { timeoutMs: 20_000 };
			const calls = Promise.allSettled([mesh.publish('note', '', options), mesh.query('ask', '', options)]);
			for (let i = 0; i < 10; i++) void mesh.send('a', 'note');
			await mesh[method]();
			expect(await calls).toMatchObject([{ value: { told: 0 } }, { reason: { code: 'MESH_STOPPED' } }]);
			expect(cluster.now - startedAt).toBeCloseTo(ms, -2);
			expect(warnings).toEqual([expect.stringContaining('stopped before it had joined')]);
			expect(await errorOf(mesh.requestByKey('key', 'ask'))).toMatchObject({ code: 'MESH_STOPPED' });
			expect((cluster as SimCluster).process('new').loop.activeTimers).toBe(0);
		}),
	);
});
