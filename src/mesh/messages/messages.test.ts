// Publish, request, query and handle on one node, with a scripted messenger.

import { afterEach, describe, expect, it, vi } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import type { Member } from '../../swim/index.ts';
import { MeshError } from '../errors.ts';
import { Messages } from './messages.ts';
import type { Messenger, OutgoingRequest } from './messenger.ts';
import { Topics } from './topics.ts';

const member = (name: string, state = 'alive'): Member => ({ name, state }) as Member;
const MEMBERS = [member('a'), member('b'), member('c'), member('d', 'dead')];

/** Node `a` in a cluster with `b` and `c`, whose replies come from `answer`. */
function node(answer: (request: OutgoingRequest) => void = () => undefined, messenger: Partial<Messenger> = {}) {
	const scope = testScope();
	const topics = new Topics(scope);
	const requests: OutgoingRequest[] = [];
	const messages = new Messages({
		name: 'a',
		receiver: topics,
		messenger: {
			publish: async () => ({ told: 2, of: 2 }),
			async request(request) {
				requests.push(request);
				answer(request);
			},
			...messenger,
		},
		scope,
		members: () => MEMBERS.filter(({ state }) => state === 'alive'),
		member: (name) => MEMBERS.find((each) => each.name === name),
	});
	return { topics, messages, requests };
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Process warnings by code. */
function warnings(): readonly string[] {
	return vi.mocked(process.emitWarning).mock.calls.map(([, options]) => (options as { code: string }).code);
}

afterEach(() => vi.restoreAllMocks());

describe('publish', () => {
	it('delivers to the other members and to this node', async () => {
		const { topics, messages } = node();
		const received: unknown[] = [];
		topics.subscribe('evict', (message) => received.push([message.from, message.text()]));
		expect(await messages.publish('evict', 'user:42')).toEqual({ told: 2, of: 2 });
		expect(received).toEqual([['a', 'user:42']]);
	});

	it('delivers each message once to a wildcard subscriber', async () => {
		const { topics, messages } = node();
		const received: string[] = [];
		topics.subscribe('*', ({ topic }) => received.push(topic));
		for (const topic of ['a', 'b', '*']) await messages.publish(topic);
		expect(received).toEqual(['a', 'b', '*']);
	});

	it('runs no subscriber before it returns, and calls each as often as it subscribed', async () => {
		const { topics, messages } = node();
		const listener = vi.fn();
		const end = topics.subscribe('t', listener);
		topics.subscribe('t', listener);
		const published = messages.publish('t');
		expect(listener).not.toHaveBeenCalled();
		await published;
		expect(listener).toHaveBeenCalledTimes(2);
		end();
		end();
		await messages.publish('t');
		expect(listener).toHaveBeenCalledTimes(3);
	});

	it.each([
		['text', 'text'],
		[new Uint8Array([0x7b, 0x7d]), '{}'],
		[{ id: 42 }, '{"id":42}'],
		[{}, '{}'],
		[Object.create(null), '{}'],
		[null, 'null'],
		[undefined, ''],
	])('sends %j as %j', async (data, text) => {
		const { topics, messages } = node();
		const received: string[] = [];
		topics.subscribe('t', (message) => received.push(message.text()));
		await messages.publish('t', data);
		expect(received).toEqual([text]);
	});

	it.each([
		[new Map([[1, 2]]), 'Map'],
		[Promise.resolve(1), 'Promise'],
		[new Uint16Array(1), 'Uint16Array'],
		[new ArrayBuffer(1), 'ArrayBuffer'],
		[() => 1, 'Function'],
	])('rejects %s, which JSON cannot represent', async (data, kind) => {
		await expect(node().messages.publish('t', data)).rejects.toThrow(
			new RegExp(`^data of type ${kind} cannot be sent`),
		);
	});

	it.each(['', 'x'.repeat(129), 'é'.repeat(65)])('rejects the topic %j', async (topic) => {
		await expect(node().messages.publish(topic)).rejects.toThrow(/^publish: the topic .* is not 1 to 128 bytes long$/);
	});

	it('rejects more than 1 MiB', async () => {
		const { messages } = node();
		await expect(messages.publish('t', new Uint8Array(1_048_577))).rejects.toThrow(RangeError);
		expect(await messages.publish('t', new Uint8Array(1_048_576))).toEqual({ told: 2, of: 2 });
	});

	it('warns once about messages that are dropped because too many are in flight', async () => {
		vi.spyOn(process, 'emitWarning').mockReturnValue();
		const { messages } = node(undefined, {
			async publish() {
				throw new MeshError('MESH_BUSY', 'too many');
			},
		});
		expect(await messages.publish('t')).toEqual({ told: 0, of: 2 });
		expect(await messages.publish('t')).toEqual({ told: 0, of: 2 });
		expect(warnings()).toEqual(['MESH_MESSAGES_DROPPED']);
	});

	it('reports a subscriber that fails, and calls the others', async () => {
		vi.spyOn(process, 'emitWarning').mockReturnValue();
		const { topics, messages } = node();
		const listener = vi.fn();
		topics.subscribe('t', async () => {
			throw new Error('no');
		});
		topics.subscribe('t', listener);
		await messages.publish('t');
		await vi.waitFor(() => expect(warnings()).toEqual(['MESH_LISTENER_FAILED']));
		expect(listener).toHaveBeenCalledOnce();
	});
});

describe('request', () => {
	it('resolves to the reply of the member', async () => {
		const { messages, requests } = node(({ onReply }) => onReply('b', bytes('{"name":"Ada"}')));
		const answer = await messages.request(member('b'), 'user', { id: 42 });
		expect([answer.from, answer.topic, answer.json()]).toEqual(['b', 'user', { name: 'Ada' }]);
		expect(requests).toMatchObject([{ topic: 'user', bytes: bytes('{"id":42}'), to: ['b'], isForAll: false }]);
	});

	it('handles a request to this node locally', async () => {
		const { topics, messages, requests } = node();
		topics.handle('double', (message) => message.json<number>() * 2);
		expect((await messages.request('a', 'double', 21)).json()).toBe(42);
		expect(requests).toEqual([]);
	});

	it('resolves to undefined where the handler returns nothing', async () => {
		const { topics, messages } = node();
		topics.handle('t', () => undefined);
		expect((await messages.request('a', 't')).json()).toBeUndefined();
	});

	it.each([
		['b', 'MESH_NO_ANSWER', 'b did not reply to "t" in time'],
		['d', 'MESH_NO_ANSWER', 'd is dead'],
		['e', 'MESH_NO_MEMBER', 'no member "e"'],
		['a', 'MESH_NO_HANDLER', 'the member has no handler for "t"'],
	])('rejects when %s cannot reply: %s', async (to, code, message) => {
		await expect(node().messages.request(to, 't')).rejects.toMatchObject({ code, message });
	});

	it('rejects with the error of the handler', async () => {
		const { topics, messages } = node();
		topics.handle('t', () => {
			throw new Error('no such user');
		});
		await expect(messages.request('a', 't')).rejects.toMatchObject({
			code: 'MESH_HANDLER_FAILED',
			message: 'no such user',
		});
	});

	it('times out if a local handler never returns', async () => {
		const { topics, messages } = node();
		topics.handle('t', () => new Promise(() => undefined));
		await expect(messages.request('a', 't', 1, { timeoutMs: 5 })).rejects.toMatchObject({ code: 'MESH_NO_ANSWER' });
	});

	it.each([0, Number.NaN, Number.POSITIVE_INFINITY])('rejects a timeout of %s', async (timeoutMs) => {
		await expect(node().messages.request('b', 't', 1, { timeoutMs })).rejects.toThrow(RangeError);
	});

	it('rejects a target that is not a member or a name', async () => {
		await expect(node().messages.request([member('b')] as never, 't')).rejects.toThrow(/^request: .* is not a member/);
	});
});

describe('query', () => {
	it('has one result for each member, this one included', async () => {
		const noHandler = new MeshError('MESH_NO_HANDLER', 'no');
		const { topics, messages } = node(({ onReply, isForAll }) => {
			expect(isForAll).toBe(true);
			onReply('b', bytes('1'));
			onReply('c', noHandler);
		});
		topics.handle('load', () => 2);
		const results = await messages.query('load');
		expect(results.map((each) => (each.status === 'fulfilled' ? each.value.json() : each.reason))).toEqual([
			2,
			1,
			noHandler,
		]);
		expect(results.map(({ from }) => from)).toEqual(['a', 'b', 'c']);
	});

	it('queries each member in `to` once', async () => {
		const { messages, requests } = node(({ onReply }) => onReply('c', bytes('1')));
		const results = await messages.query('load', undefined, { to: ['c', member('c')] });
		expect(results).toMatchObject([{ from: 'c', status: 'fulfilled' }]);
		expect(requests).toMatchObject([{ to: ['c'], isForAll: false }]);
	});

	it('has no results if `to` is empty', async () => {
		expect(await node().messages.query('load', undefined, { to: [] })).toEqual([]);
	});
});

describe('handle', () => {
	it('rejects a second handler until the first is removed', () => {
		const { topics } = node();
		const end = topics.handle('t', () => 1);
		expect(() => topics.handle('t', () => 2)).toThrow(TypeError);
		end();
		topics.handle('t', () => 2);
		end();
		expect(() => topics.handle('t', () => 3)).toThrow(TypeError);
	});

	it('passes unhandled topics to the wildcard handler, which can decline them', async () => {
		const { topics, messages } = node();
		topics.handle('load', () => 1);
		topics.handle('*', ({ topic }) => {
			if (topic === 'disk') return 2;
			throw new MeshError('MESH_NO_HANDLER', `no script for ${topic}`);
		});
		expect((await messages.request('a', 'load')).json()).toBe(1);
		expect((await messages.request('a', 'disk')).json()).toBe(2);
		await expect(messages.request('a', 'cpu')).rejects.toMatchObject({
			code: 'MESH_NO_HANDLER',
			message: 'no script for cpu',
		});
	});

	it('handles at most 1,024 requests at a time', async () => {
		const { topics, messages } = node();
		let finish = (): void => undefined;
		const done = new Promise<void>((resolve) => {
			finish = resolve;
		});
		topics.handle('t', () => done);
		const incoming = { topic: 't', from: 'b', bytes: bytes('') };
		const answers = Array.from({ length: 1_024 }, () => topics.handleRequest(incoming));
		expect(await topics.handleRequest(incoming)).toMatchObject({ code: 'MESH_BUSY' });
		finish();
		await Promise.all(answers);
		expect((await messages.request('a', 't')).bytes).toHaveLength(0);
	});
});
