// Publishing, asking and answering, with messages that travel nowhere.

import { afterEach, describe, expect, it, vi } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import type { Member } from '../../swim/index.ts';
import { MeshError } from '../errors.ts';
import { Messages } from './messages.ts';
import type { Messenger, Question } from './messenger.ts';
import { Topics } from './topics.ts';

const member = (name: string, state = 'alive'): Member => ({ name, state }) as Member;
const MEMBERS = [member('a'), member('b'), member('c'), member('d', 'dead')];

/** Node `a`, beside `b` and `c`, which answer with what `answer` says. */
function node(answer: (question: Question) => void = () => undefined, messenger: Partial<Messenger> = {}) {
	const scope = testScope();
	const topics = new Topics(scope);
	const asked: Question[] = [];
	const messages = new Messages({
		name: 'a',
		receiver: topics,
		messenger: {
			publish: async () => ({ told: 2, of: 2 }),
			async ask(question) {
				asked.push(question);
				answer(question);
			},
			...messenger,
		},
		scope,
		members: () => MEMBERS.filter(({ state }) => state === 'alive'),
		member: (name) => MEMBERS.find((each) => each.name === name),
	});
	return { topics, messages, asked };
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Process warnings by code. */
function warnings(): readonly string[] {
	return vi.mocked(process.emitWarning).mock.calls.map(([, options]) => (options as { code: string }).code);
}

afterEach(() => vi.restoreAllMocks());

describe('publish', () => {
	it('tells the others, and this node too', async () => {
		const { topics, messages } = node();
		const heard: unknown[] = [];
		topics.subscribe('evict', (message) => heard.push([message.from, message.text()]));
		expect(await messages.publish('evict', 'user:42')).toEqual({ told: 2, of: 2 });
		expect(heard).toEqual([['a', 'user:42']]);
	});

	it('tells those who want every topic too, once', async () => {
		const { topics, messages } = node();
		const heard: string[] = [];
		topics.subscribe('*', ({ topic }) => heard.push(topic));
		for (const topic of ['a', 'b', '*']) await messages.publish(topic);
		expect(heard).toEqual(['a', 'b', '*']);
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
		const heard: string[] = [];
		topics.subscribe('t', (message) => heard.push(message.text()));
		await messages.publish('t', data);
		expect(heard).toEqual([text]);
	});

	it.each([
		[new Map([[1, 2]]), 'Map'],
		[Promise.resolve(1), 'Promise'],
		[new Uint16Array(1), 'Uint16Array'],
		[new ArrayBuffer(1), 'ArrayBuffer'],
		[() => 1, 'Function'],
	])('refuses %s, which JSON would lose', async (data, kind) => {
		await expect(node().messages.publish('t', data)).rejects.toThrow(
			new RegExp(`^data of type ${kind} cannot be sent`),
		);
	});

	it.each(['', 'x'.repeat(129), 'é'.repeat(65)])('refuses the topic %j', async (topic) => {
		await expect(node().messages.publish(topic)).rejects.toThrow(/^publish: the topic .* is not 1 to 128 bytes long$/);
	});

	it('refuses more than 1 MiB', async () => {
		const { messages } = node();
		await expect(messages.publish('t', new Uint8Array(1_048_577))).rejects.toThrow(RangeError);
		expect(await messages.publish('t', new Uint8Array(1_048_576))).toEqual({ told: 2, of: 2 });
	});

	it('warns once of messages that are not sent because too many are under way', async () => {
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
	it('resolves to the answer of the member', async () => {
		const { messages, asked } = node(({ answered }) => answered('b', bytes('{"name":"Ada"}')));
		const answer = await messages.request(member('b'), 'user', { id: 42 });
		expect([answer.from, answer.topic, answer.json()]).toEqual(['b', 'user', { name: 'Ada' }]);
		expect(asked).toMatchObject([{ topic: 'user', bytes: bytes('{"id":42}'), to: ['b'], isForAll: false }]);
	});

	it('can ask this node', async () => {
		const { topics, messages, asked } = node();
		topics.handle('double', (message) => message.json<number>() * 2);
		expect((await messages.request('a', 'double', 21)).json()).toBe(42);
		expect(asked).toEqual([]);
	});

	it('resolves to undefined where the handler returns nothing', async () => {
		const { topics, messages } = node();
		topics.handle('t', () => undefined);
		expect((await messages.request('a', 't')).json()).toBeUndefined();
	});

	it.each([
		['b', 'MESH_NO_ANSWER', 'b has not answered "t" in time'],
		['d', 'MESH_NO_ANSWER', 'd is dead'],
		['e', 'MESH_NO_MEMBER', 'no member "e"'],
		['a', 'MESH_NO_HANDLER', 'nobody handles "t" there'],
	])('rejects when %s cannot answer: %s', async (to, code, message) => {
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

	it('ends in time although a handler does not', async () => {
		const { topics, messages } = node();
		topics.handle('t', () => new Promise(() => undefined));
		await expect(messages.request('a', 't', 1, { timeoutMs: 5 })).rejects.toMatchObject({ code: 'MESH_NO_ANSWER' });
	});

	it.each([0, Number.NaN, Number.POSITIVE_INFINITY])('refuses a timeout of %s', async (timeoutMs) => {
		await expect(node().messages.request('b', 't', 1, { timeoutMs })).rejects.toThrow(RangeError);
	});

	it('refuses what is no member', async () => {
		await expect(node().messages.request([member('b')] as never, 't')).rejects.toThrow(/^request: .* is not a member/);
	});
});

describe('query', () => {
	it('has one result for each member, this one included', async () => {
		const refusal = new MeshError('MESH_NO_HANDLER', 'no');
		const { topics, messages } = node(({ answered, isForAll }) => {
			expect(isForAll).toBe(true);
			answered('b', bytes('1'));
			answered('c', refusal);
		});
		topics.handle('load', () => 2);
		const results = await messages.query('load');
		expect(results.map((each) => (each.status === 'fulfilled' ? each.value.json() : each.reason))).toEqual([
			2,
			1,
			refusal,
		]);
		expect(results.map(({ from }) => from)).toEqual(['a', 'b', 'c']);
	});

	it('asks those of `to`, each once', async () => {
		const { messages, asked } = node(({ answered }) => answered('c', bytes('1')));
		const results = await messages.query('load', undefined, { to: ['c', member('c')] });
		expect(results).toMatchObject([{ from: 'c', status: 'fulfilled' }]);
		expect(asked).toMatchObject([{ to: ['c'], isForAll: false }]);
	});

	it('has no results where nobody is asked', async () => {
		expect(await node().messages.query('load', undefined, { to: [] })).toEqual([]);
	});
});

describe('handle', () => {
	it('refuses a second handler until the first is taken back', () => {
		const { topics } = node();
		const end = topics.handle('t', () => 1);
		expect(() => topics.handle('t', () => 2)).toThrow(TypeError);
		end();
		topics.handle('t', () => 2);
		end();
		expect(() => topics.handle('t', () => 3)).toThrow(TypeError);
	});

	it('of every topic gets what no other handles, and can leave it to nobody', async () => {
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

	it('answers at most 1,024 questions at a time', async () => {
		const { topics, messages } = node();
		let finish = (): void => undefined;
		const done = new Promise<void>((resolve) => {
			finish = resolve;
		});
		topics.handle('t', () => done);
		const parcel = { topic: 't', from: 'b', bytes: bytes('') };
		const answers = Array.from({ length: 1_024 }, () => topics.asked(parcel));
		expect(await topics.asked(parcel)).toMatchObject({ code: 'MESH_BUSY' });
		finish();
		await Promise.all(answers);
		expect((await messages.request('a', 't')).bytes).toHaveLength(0);
	});
});
