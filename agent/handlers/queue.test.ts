// Ordering, concurrency and overflow of the handler queue.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { testMember } from '../../test/support/status-source.ts';
import type { EventHandler } from '../config/index.ts';
import type { MessageEvent } from './event.ts';
import { type Call, HandlerQueue } from './queue.ts';
import type { Outcome } from './script.ts';

const handler = (command: string): EventHandler => ({ events: ['*'], command });
const user = (name: string): MessageEvent => ({ type: 'user', name, time: 1, payload: Buffer.alloc(0) });
const query = (name: string): MessageEvent => ({ ...user(name), type: 'query' });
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

describe('user events and queries', () => {
	it('run in order per command, also if a reload has replaced the handler', async () => {
		const { queue, started, finish } = rig();
		for (const event of [user('1'), user('2'), query('load'), user('3')]) void queue.addMessage(handler('a'), event);
		void queue.addMessage(handler('b'), user('1'));
		expect(started).toEqual(['a 1', 'a load', 'b 1']);
		await finish('a 1');
		await finish('a 2');
		expect(started.slice(3)).toEqual(['a 2', 'a 3']);
	});

	it.each([
		[user, 1],
		[query, 4],
	])('are dropped when 64 are queued, without affecting other handlers (%#)', (event, concurrent) => {
		const { queue, started, ended } = rig();
		const busy = ['a', 'b', 'c', 'd'];
		for (const command of busy)
			for (let i = 0; i <= 64 + concurrent; i++) void queue.addMessage(handler(command), event(String(i)));
		expect(ended).toEqual(busy.map((command) => `${command} ${64 + concurrent} dropped`));
		void queue.addMessage(handler('e'), query('load'));
		void queue.addMessage(handler('e'), user('deploy'));
		expect(started.slice(4 * concurrent)).toEqual(['e load', 'e deploy']);
	});
});

describe('member events', () => {
	it('run in order across handlers, in batches', async () => {
		const { queue, started, finish } = rig();
		for (const name of ['1', '2', '3', '3']) queue.addMember([handler('add')], 'member-join', testMember(name));
		queue.addMember([handler('drop'), handler('log')], 'member-failed', testMember('2'));
		queue.addMember([handler('add')], 'member-join', testMember('2'));
		const calls = [
			'add member-join 1',
			'add member-join 2 3',
			'drop member-failed 2',
			'log member-failed 2',
			'add member-join 2',
		];
		for (const [index, call] of calls.entries()) {
			expect(started.slice(index)).toEqual([call]);
			await finish(call);
		}
	});

	it('reach a handler whose queue is full of user events', async () => {
		const { queue, started, finish } = rig();
		for (let i = 0; i < 70; i++) void queue.addMessage(handler('a'), user(String(i)));
		queue.addMember([handler('a')], 'member-leave', testMember('b'));
		for (let i = 0; i < 65; i++) await finish(`a ${i}`);
		expect(started.slice(64)).toEqual(['a 64', 'a member-leave b']);
	});

	it('leave a script with the true state of each name and address after any backlog, in a bounded number of calls', async () => {
		const change = fc.tuple(fc.constantFrom('member-join', 'member-leave', 'member-failed'), fc.nat(5), fc.nat(2));
		const property = fc.property(fc.array(change, { minLength: 500, maxLength: 600 }), async (changes) => {
			const [expected, seen] = [new Map<unknown, string>(), new Map<unknown, string>()];
			let calls = 0;
			const queue = new HandlerQueue({
				run: async ({ event }) => {
					for (const { name, address } of 'members' in event ? event.members : [])
						seen.set(name, `${event.type} ${address.port}`).set(address.port, `${event.type} ${name}`);
					return { result: 'ok', output: Buffer.alloc(0), outputBytes: 0 };
				},
				ended: () => calls++,
			});
			for (const [type, index, offset] of changes) {
				const [name, port] = [`n${index}`, index + offset];
				queue.addMember([handler(type)], type, { ...testMember(name), address: { host: '127.0.0.1', port } });
				expected.set(name, `${type} ${port}`).set(port, `${type} ${name}`);
			}
			await queue.idle();
			expect(seen).toEqual(expected);
			expect(calls).toBeLessThan(128);
		});
		await fc.assert(property, { numRuns: 20 });
	});
});
