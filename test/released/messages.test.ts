// Application messages between released and current members, in both directions.

import { setImmediate } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Mesh, Message } from '../../src/mesh/index.ts';
import { repository } from '../package/installed.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { release } from './release-build.ts';

const OPTIONS = { label: 'prod', keys: [new Uint8Array(32).fill(7)], suspicionTimeoutMs: 10_000 };
/** The first fits into a UDP packet; the second needs TCP. */
const PAYLOADS = ['small', 'large'.repeat(20_000)];

describe.each([
	['released to current', release, repository],
	['current to released', repository, release],
])('messages from %s', (_, senderBuild, receiverBuild) => {
	let sender: Mesh;
	let receiver: Mesh;
	beforeEach(async () => {
		sender = await start('sender', OPTIONS, await createMeshOf(senderBuild));
		receiver = await start('receiver', { ...OPTIONS, seeds: [at(sender)] }, await createMeshOf(receiverBuild));
		await agree([sender, receiver], 'receiver sender');
	});

	it('delivers and acknowledges published messages', async () => {
		const received: Message[] = [];
		receiver.subscribe('update', (message) => received.push(message));
		for (const payload of PAYLOADS) expect(await sender.publish('update', payload)).toEqual({ told: 1, of: 1 });
		await until('all messages are delivered', () => received.length >= PAYLOADS.length);
		expect(received.map((message) => [message.from, message.text()])).toEqual(
			PAYLOADS.map((payload) => ['sender', payload]),
		);
		for (const { status } of [sender, receiver]) expect(status.counters.rejected).toEqual({});
	});

	it('delivers a burst of all sizes once and in order, over a link', async () => {
		const received: number[] = [];
		receiver.subscribe('burst', (message) => received.push(Number.parseInt(message.text(), 10)));
		const numbers = Array.from({ length: 500 }, (_, i) => i);
		const sent = numbers.map((i) => sender.send('receiver', 'burst', `${i} ${PAYLOADS[i % 50 === 25 ? 1 : 0]}`));
		expect(await Promise.all(sent)).toEqual(numbers.map(() => ({ told: 1, of: 1 })));
		expect(received).toEqual(numbers);
		for (const { status } of [sender, receiver]) expect(status.sizes.links).toBeGreaterThan(0);
	});

	it('delivers and acknowledges a stream that nobody awaits', async () => {
		const received: number[] = [];
		receiver.subscribe('stream', (message) => received.push(Number.parseInt(message.text(), 10)));
		await sender.publish('open', PAYLOADS[1]);
		const numbers = Array.from({ length: 200 }, (_, i) => i);
		for (const i of numbers) {
			void sender.publish('stream', i);
			await setImmediate();
		}
		await until('all are acknowledged', () => sender.status.sizes.queuedMessages === 0 && received.length === 200);
		expect(received).toEqual(numbers);
	});

	it('publishes and sends from a current member to both versions', async () => {
		const third = await start('third', { ...OPTIONS, seeds: [at(sender)] });
		await agree([sender, receiver, third], 'receiver sender third');
		const received: string[] = [];
		receiver.subscribe('update', (message) => received.push(message.text()));
		expect(await third.publish('update', 'all')).toEqual({ told: 2, of: 2 });
		expect(await third.send('receiver', 'update', 'one')).toEqual({ told: 1, of: 1 });
		expect(received).toEqual(['all', 'one']);
	});

	it('matches each response to its request', async () => {
		receiver.handle('upper', (message) => message.text().toUpperCase());
		const responses = await Promise.all(PAYLOADS.map((payload) => sender.request('receiver', 'upper', payload)));
		expect(responses.map((response) => response.text())).toEqual(PAYLOADS.map((payload) => payload.toUpperCase()));
		for (const { status } of [sender, receiver]) expect(status.counters.rejected).toEqual({});
	});

	it('collects a query response from every member', async () => {
		for (const mesh of [sender, receiver]) mesh.handle('name', () => mesh.name);
		const results = await sender.query('name');
		const texts = results.map((each) => [each.from, each.status === 'fulfilled' ? each.value.text() : each.reason]);
		expect(Object.fromEntries(texts)).toEqual({ sender: 'sender', receiver: 'receiver' });
	});

	it('reports a missing or failing handler with its error code', async () => {
		receiver.handle('fail', () => Promise.reject(Object.assign(new Error('out of stock'), { code: 'SOLD' })));
		await expect(sender.request('receiver', 'unknown')).rejects.toMatchObject({ code: 'MESH_NO_HANDLER' });
		await expect(sender.request('receiver', 'fail')).rejects.toMatchObject({
			code: 'MESH_HANDLER_FAILED',
			message: 'out of stock',
			handlerCode: 'SOLD',
		});
	});
});
