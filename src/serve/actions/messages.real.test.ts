// The JSON form of message payloads, senders and failures in the status API.

import { describe, expect, it } from 'vitest';
import { COMMANDS } from '../../../test/support/flight-server.ts';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { MeshError, type Message } from '../../mesh/index.ts';
import type { ActionContext } from './context.ts';
import { hear, publish, query } from './messages.ts';

const message = (bytes: Uint8Array, from?: string): Message => ({
	topic: 'load',
	from,
	bytes,
	time: undefined,
	text: () => Buffer.from(bytes).toString(),
	json: () => undefined as never,
});

function context(messages: Partial<ActionContext['commands']['messages']>): ActionContext {
	const commands = { ...COMMANDS, messages: { ...COMMANDS.messages, ...messages } };
	return {
		source: testSource([testMember('a')]),
		commands,
		ready: () => ({ ready: true, reasons: [] }),
		facts: () => ({}) as never,
	};
}

describe('messages', () => {
	it('publishes text, and reports a null count when deliveries are not acknowledged', async () => {
		const sent: unknown[] = [];
		const answer = publish(
			context({
				publish: async (...given) => {
					sent.push(given);
					return { of: 3 };
				},
			}),
			{ topic: 'deploy', data: 'v2' },
		);
		expect(await answer).toEqual({ told: null, of: 3 });
		expect(sent).toEqual([['deploy', 'v2']]);
		await expect(publish(context({}), { data: 'v2' })).rejects.toThrow('body.topic: nothing is not a text');
	});

	it('returns query responses as text, as base64 if binary, or as an error', async () => {
		const reason = new MeshError('MESH_NO_HANDLER', 'the member has no handler');
		const results = [
			{ from: 'a', status: 'fulfilled', value: message(Buffer.from('0.5')) },
			{ from: 'b', status: 'fulfilled', value: message(Uint8Array.of(255, 0)) },
			{ from: 'c', status: 'rejected', reason },
		] as const;
		expect(await query(context({ query: async () => results }), { topic: 'load', to: ['a'], timeoutMs: 10 })).toEqual({
			answers: [
				{ from: 'a', text: '0.5' },
				{ from: 'b', base64: '/wA=' },
				{ from: 'c', code: 'MESH_NO_HANDLER', reason: 'the member has no handler' },
			],
		});
	});

	it('keeps the newest 16 MiB for a slow reader, and reports how many messages were dropped', async () => {
		const subscribe = (_topic: string, listener: (message: Message) => unknown) => {
			for (let i = 0; i < 20; i++) listener(message(Buffer.alloc(1_048_576, 'x'), `n${i}`));
			return () => undefined;
		};
		const stream = hear(context({ subscribe }), { topic: 'load' }, new AbortController().signal);
		expect((await stream.next()).value).toMatchObject({ from: 'n4', dropped: 4 });
		expect((await stream.next()).value).not.toHaveProperty('dropped');
	});

	it('streams published messages until the subscriber aborts', async () => {
		const listeners = new Set<(message: Message) => unknown>();
		const stop = new AbortController();
		const heard = hear(
			context({
				subscribe: (_topic, listener) => {
					listeners.add(listener);
					return () => listeners.delete(listener);
				},
			}),
			{ topic: 'load' },
			stop.signal,
		);
		const first = heard.next();
		for (const listener of listeners) for (const from of ['a', undefined]) listener(message(Buffer.from('x'), from));
		expect((await first).value).toEqual({ topic: 'load', from: 'a', text: 'x' });
		expect((await heard.next()).value).toEqual({ topic: 'load', from: null, text: 'x' });
		const last = heard.next();
		stop.abort();
		expect((await last).done).toBe(true);
		expect(listeners.size).toBe(0);
	});
});
