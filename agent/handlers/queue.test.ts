// Ordering, concurrency and overflow of the handler queue.

import { describe, expect, it } from 'vitest';
import { testMember } from '../../test/support/status-source.ts';
import type { EventHandler } from '../config/index.ts';
import type { HandledEvent } from './event.ts';
import { type Call, HandlerQueue } from './queue.ts';
import type { Outcome } from './script.ts';

const handler = (command: string): EventHandler => ({ events: ['*'], command });
const user = (name: string): HandledEvent => ({ type: 'user', name, time: 1, payload: Buffer.alloc(0) });
const query = (name: string): HandledEvent => ({ ...user(name), type: 'query' }) as HandledEvent;
const member = (type: 'member-join' | 'member-failed', name: string): HandledEvent => ({
	type,
	members: [testMember(name)],
});
const textOf = ({ handler: { command }, event }: Call): string =>
	`${command} ${'members' in event ? `${event.type} ${event.members.map(({ name }) => name).join(' ')}` : event.name}`;

/** A queue whose calls run until `finish`. */
function rig() {
	const running = new Map<string, () => void>();
	const started: string[] = [];
	const ended: string[] = [];
	const queue = new HandlerQueue({
		run: (call) =>
			new Promise<Outcome>((resolve) => {
				started.push(textOf(call));
				running.set(textOf(call), () => resolve({ result: 'ok', output: Buffer.alloc(0), outputBytes: 0 }));
			}),
		ended: (call, { result }) => ended.push(`${textOf(call)} ${result}`),
	});
	const finish = async (text: string): Promise<void> => {
		running.get(text)?.();
		await new Promise(setImmediate);
	};
	return { queue, started, ended, finish };
}

describe('handlers', () => {
	it('run four at a time', async () => {
		const { queue, started, finish } = rig();
		for (const command of ['a', 'b', 'c', 'd', 'e', 'f'])
			void queue.add({ handler: handler(command), event: user('x') });
		expect(started).toEqual(['a x', 'b x', 'c x', 'd x']);
		await finish('b x');
		expect(started.slice(4)).toEqual(['e x']);
	});

	it('process events sequentially, but run queries immediately', async () => {
		const { queue, started, finish } = rig();
		const [a, b] = [handler('a'), handler('b')];
		for (const event of [user('1'), user('2'), query('load'), user('3')]) void queue.add({ handler: a, event });
		void queue.add({ handler: b, event: user('1') });
		expect(started).toEqual(['a 1', 'a load', 'b 1']);
		await finish('a 1');
		await finish('a 2');
		expect(started.slice(3)).toEqual(['a 2', 'a 3']);
	});

	it('receive queued member events coalesced and in order', async () => {
		const { queue, started, finish } = rig();
		const a = handler('a');
		const events = ['1', '2', '3', '3'].map((name) => member('member-join', name));
		for (const event of [...events, member('member-failed', '2'), member('member-join', '2')])
			void queue.add({ handler: a, event });
		for (const text of ['a member-join 1', 'a member-join 2 3', 'a member-failed 2']) await finish(text);
		expect(started).toEqual(['a member-join 1', 'a member-join 2 3', 'a member-failed 2', 'a member-join 2']);
	});

	it('are dropped when 64 calls are queued', async () => {
		const { queue, ended } = rig();
		const a = handler('a');
		const calls = Array.from({ length: 66 }, (_, index) => queue.add({ handler: a, event: user(String(index)) }));
		expect(await calls.at(-1)).toEqual({ result: 'dropped', reason: '64 calls are already queued' });
		expect(ended).toEqual(['a 65 dropped']);
	});
});
