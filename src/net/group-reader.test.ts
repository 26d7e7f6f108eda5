// How many packets of a group of sockets are delivered in each turn, and in which order.

import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Faults } from './faults.ts';
import { GroupReader } from './group-reader.ts';

let now = 0;

beforeEach(() => void vi.spyOn(performance, 'now').mockImplementation(() => now));
afterEach(() => void vi.restoreAllMocks());

/** The port of the sender is the number of the packet. */
function packet(port: number, length = 1) {
	return { type: 'packet', from: { host: '::1', port }, bytes: new Uint8Array(length) } as const;
}

function numbers(count: number): number[] {
	return Array.from({ length: count }, (_, index) => index);
}

/** Adds the packets in one turn, each in its own callback as libuv does, and counts what each turn delivers. */
async function read(count: number, listener: (packet: number) => unknown, length = 1) {
	const faults: Faults = {};
	const delivered: number[] = [];
	const reader = new GroupReader(16, faults, ({ from }) => {
		delivered.push(from.port);
		listener(from.port);
	});
	for (const port of numbers(count)) setImmediate(() => reader.add(port % 16, packet(port, length)));
	const perTurn: number[] = [];
	do {
		const before = delivered.length;
		await nextTurn();
		perTurn.push(delivered.length - before);
	} while (reader.takeBacklog());
	return { delivered, perTurn, faults };
}

it('delivers all packets in one turn if the listeners are quick', async () => {
	expect((await read(400, () => (now += 0.1))).perTurn).toEqual([400]);
});

it.each([
	['blocks', () => (now += 20)],
	[
		'blocks after an await',
		async () => {
			await Promise.resolve();
			await Promise.resolve();
			now += 20;
		},
	],
])('delivers 32 packets and those of 200 ms more in each turn, in order, if a listener %s', async (_, listener) => {
	expect(await read(100, listener)).toEqual({ perTurn: [42, 42, 16], delivered: numbers(100), faults: {} });
});

it('lets the code that awaits a packet continue before it delivers the next one', async () => {
	const log: string[] = [];
	await read(80, async (port) => {
		now += 20;
		log.push(`packet ${port}`);
		await Promise.resolve();
		log.push(`continuation ${port}`);
	});
	expect(log).toEqual(numbers(80).flatMap((port) => [`packet ${port}`, `continuation ${port}`]));
});

it('goes on with the waiting packets, in order, after 200 ms of other work in a turn that does not end', async () => {
	const delivered: number[] = [];
	const reader = new GroupReader(2, {}, ({ from }) => {
		delivered.push(from.port);
		now += 50;
	});
	const counts: number[] = [];
	for (const port of numbers(50)) setImmediate(() => reader.add(0, packet(port)));
	for (const [index, otherWorkMs] of [199, 1].entries()) {
		setImmediate(() => {
			now += otherWorkMs;
			reader.add(1, packet(50 + index));
		});
		setImmediate(() => counts.push(delivered.length));
	}
	for (let turn = 0; turn < 2; turn++) await nextTurn();
	expect(counts).toEqual([36, 40]);
	expect(delivered).toEqual(numbers(52));
});

it('does not hold up later packets if fake timers delay the callbacks of process.nextTick', async () => {
	const delayed: (() => void)[] = [];
	const nextTick = vi.spyOn(process, 'nextTick').mockImplementation((callback) => delayed.push(callback as () => void));
	let delivered = 0;
	const reader = new GroupReader(1, {}, () => delivered++);
	for (const port of numbers(40)) reader.add(0, packet(port));
	await nextTurn();
	nextTick.mockRestore();
	now += 1_000;
	for (const callback of delayed) callback();
	reader.add(0, packet(40));
	expect(delivered).toBe(41);
});

it('drops and counts packets while 4 MiB wait', async () => {
	const { delivered, faults } = await read(33 + 64 + 3, () => (now += 200), 64 * 1024 - 800);
	expect(delivered).toEqual(numbers(33 + 64));
	expect(faults).toEqual({ RECEIVE_QUEUE_FULL: 3 });
});

describe('the backlog', () => {
	function backlogAfter(counts: readonly number[]): boolean[] {
		const reader = new GroupReader(counts.length, {}, () => undefined);
		for (const [socket, count] of counts.entries()) for (const port of numbers(count)) reader.add(socket, packet(port));
		return [reader.takeBacklog(), reader.takeBacklog()];
	}

	it('is reported once after one socket has read a full batch', () => {
		expect(backlogAfter([0, 32])).toEqual([true, false]);
	});

	it('is not reported if only all sockets together have read that many', () => {
		expect(backlogAfter([31, 31])).toEqual([false, false]);
	});
});
