// Tests the broadcast queue (SWIM §4.1): priority, retransmit limit and packet size.

import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8 } from '../../base/bytes.ts';
import { utf8Text } from '../../base/index.ts';
import { createCodec } from '../../wire/index.ts';
import type { Codec } from '../codec.ts';
import { BroadcastQueue, retransmitLimit } from './broadcast-queue.ts';
import { newCounters } from './counters.ts';

interface Formulas {
	readonly scaling: readonly {
		n: number;
		retransmitLimit_mult2: number;
		retransmitLimit_mult3: number;
		retransmitLimit_mult4: number;
	}[];
}
const formulas: Formulas = JSON.parse(
	readFileSync(new URL('../../../test/golden/vectors/formulas.json', import.meta.url), 'utf8'),
);

const codec: Codec = createCodec({ packetBytes: 1_400 });

/** Creates a member update of the given size. */
function encodedUpdate(name: string, bytes = 20): Uint8Array {
	return codec.user(utf8(name.padEnd(bytes - 1, '.')));
}

const clock = { now: 0 };
const counters = newCounters();

function queueOf(userLimit: number): BroadcastQueue {
	return new BroadcastQueue({ userLimit, clock, counters });
}

interface Drained {
	readonly names: string[];
	readonly bytes: Uint8Array;
}

function drain(queue: BroadcastQueue, { max = 5, limit = 4, from = codec } = {}): Drained {
	const packet = from.packet();
	queue.drain(packet, max, limit);
	if (packet.parts === 0) return { names: [], bytes: new Uint8Array(0) };
	const bytes = packet.finish({ crc: false });
	const names: string[] = [];
	const ignore = (): void => undefined;
	from.readPacket(bytes, {
		ping: ignore,
		indirectPing: ignore,
		ack: ignore,
		nack: ignore,
		alive: ignore,
		suspect: ignore,
		dead: ignore,
		syncRequest: ignore,
		syncPage: ignore,
		syncPageEnd: ignore,
		beacon: ignore,
		user: (body) => names.push(utf8Text(body.view()).replace(/\.*$/, '')),
		rejected: (code, detail) => {
			throw new Error(`${code}: ${detail}`);
		},
	});
	return { names, bytes };
}

describe('retransmit limit (SWIM §4.1)', () => {
	it.each(formulas.scaling)('matches memberlist at $n members', (golden) => {
		expect(retransmitLimit(2, golden.n)).toBe(golden.retransmitLimit_mult2);
		expect(retransmitLimit(3, golden.n)).toBe(golden.retransmitLimit_mult3);
		expect(retransmitLimit(4, golden.n)).toBe(golden.retransmitLimit_mult4);
	});

	it('sends each update exactly as often as the limit allows', () => {
		const queue = queueOf(10);
		for (let member = 0; member < 12; member++) queue.update(member, encodedUpdate(`m${member}`));
		const sent = new Map<string, number>();
		for (let i = 0; queue.size > 0 && i < 100; i++)
			for (const name of drain(queue).names) sent.set(name, (sent.get(name) ?? 0) + 1);
		expect(sent.size).toBe(12);
		expect(new Set(sent.values())).toEqual(new Set([4]));
		expect(queue.updates).toBe(0);
		expect(drain(queue).names).toEqual([]);
	});

	it('drops updates that have reached the limit after the cluster shrinks', () => {
		const queue = queueOf(10);
		queue.update(1, encodedUpdate('a'));
		drain(queue, { limit: 8 });
		drain(queue, { limit: 8 });
		drain(queue, { limit: 2 });
		expect(queue.size).toBe(0);
	});
});

describe('priority', () => {
	it('sends the least transmitted update first, and the oldest among equals', () => {
		const queue = queueOf(10);
		for (const member of [0, 1, 2]) queue.update(member, encodedUpdate(`m${member}`));
		expect(drain(queue, { max: 2 }).names).toEqual(['m0', 'm1']);
		expect(drain(queue, { max: 2 }).names).toEqual(['m2', 'm0']);
		queue.update(3, encodedUpdate('m3'));
		expect(drain(queue, { max: 2 }).names).toEqual(['m3', 'm1']);
	});

	it('reports the lowest transmission count', () => {
		const queue = queueOf(10);
		expect(queue.leastSent).toBe(Number.POSITIVE_INFINITY);
		queue.update(1, encodedUpdate('a'));
		expect(queue.leastSent).toBe(0);
		drain(queue);
		drain(queue);
		expect(queue.leastSent).toBe(2);
		queue.update(2, encodedUpdate('b'));
		expect(queue.leastSent).toBe(0);
	});

	it('replaces an older update about the same member and resets its count', () => {
		const queue = queueOf(10);
		queue.update(1, encodedUpdate('old'));
		queue.update(2, encodedUpdate('other'));
		drain(queue);
		queue.update(1, encodedUpdate('new'));
		expect(queue.updates).toBe(2);
		expect(drain(queue).names).toEqual(['new', 'other']);
	});

	it('drops the update about a removed member', () => {
		const queue = queueOf(10);
		queue.update(1, encodedUpdate('a'));
		expect(queue.hasUpdate(1)).toBe(true);
		queue.forget(1);
		queue.forget(7);
		expect(queue.hasUpdate(1)).toBe(false);
		expect(drain(queue).names).toEqual([]);
	});
});

describe('the packet', () => {
	it('carries a limited number of member updates, and application messages while they fit', () => {
		const queue = queueOf(100);
		for (let i = 0; i < 20; i++) {
			queue.update(i, encodedUpdate(`m${i}`));
			queue.user(encodedUpdate(`u${i}`));
		}
		const { names } = drain(queue);
		expect(names.filter((name) => name.startsWith('m'))).toHaveLength(5);
		expect(names.filter((name) => name.startsWith('u'))).toHaveLength(20);
	});

	it('carries a smaller message when a larger one does not fit, which stays queued', () => {
		const queue = queueOf(10);
		queue.update(1, encodedUpdate('a', 1_000));
		queue.update(2, encodedUpdate('b', 1_000));
		queue.update(3, encodedUpdate('c', 100));
		expect(drain(queue).names).toEqual(['a', 'c']);
		expect(drain(queue).names).toEqual(['b', 'c']);
	});

	it('never exceeds its size limit', async () => {
		await fc.assert(
			fc.property(
				fc.integer({ min: 508, max: 1_400 }),
				fc.array(fc.integer({ min: 3, max: 700 }), { maxLength: 40 }),
				fc.integer({ min: 1, max: 126 }),
				(packetBytes, sizes, max) => {
					const small = createCodec({ packetBytes });
					const queue = queueOf(1_000);
					for (const [i, size] of sizes.entries()) {
						if (i % 3 === 0) queue.user(encodedUpdate(`u${i}`, Math.max(5, size)));
						else queue.update(i, encodedUpdate(`m${i}`, Math.max(5, size)));
					}
					for (let i = 0; i < 3; i++) {
						const { names, bytes } = drain(queue, { max, from: small });
						expect(bytes.length).toBeLessThanOrEqual(packetBytes);
						expect(names.filter((name) => name.startsWith('m')).length).toBeLessThanOrEqual(max);
					}
				},
			),
			{ numRuns: 200 },
		);
	});
});

describe('statistics', () => {
	it('reports the age of the oldest update and counts first transmissions', () => {
		const queue = queueOf(10);
		const { updatesSent, updatesResent } = counters;
		expect(queue.oldestUpdateMs).toBe(0);
		clock.now = 100;
		queue.update(1, encodedUpdate('a'));
		clock.now = 350;
		queue.update(2, encodedUpdate('b'));
		queue.user(encodedUpdate('u'));
		expect(queue.oldestUpdateMs).toBe(250);
		drain(queue);
		drain(queue);
		expect(counters.updatesSent - updatesSent).toBe(2);
		expect(counters.updatesResent - updatesResent).toBe(2);
		queue.forget(1);
		clock.now = 400;
		expect(queue.oldestUpdateMs).toBe(50);
	});
});

it('holds a leave back for 5 ms, but only if it replaces an update', () => {
	const queue = queueOf(2);
	queue.update(1, encodedUpdate('tags'));
	queue.leave(1, encodedUpdate('after tags'));
	queue.leave(2, encodedUpdate('plain'));
	expect(drain(queue).names).toEqual(['plain']);
	clock.now += 5;
	expect(drain(queue).names).toEqual(['after tags', 'plain']);
});

describe('bounds', () => {
	it('rejects application messages beyond the limit, except to replace one', () => {
		const queue = queueOf(2);
		expect(queue.user(encodedUpdate('a'), 'key')).toBe(true);
		expect(queue.user(encodedUpdate('b'))).toBe(true);
		expect(queue.user(encodedUpdate('c'))).toBe(false);
		expect(queue.user(encodedUpdate('d'), 'other key')).toBe(false);
		expect(queue.user(encodedUpdate('e'), 'key')).toBe(true);
		expect(queue.userMessages).toBe(2);
		expect(drain(queue).names).toEqual(['b', 'e']);
	});

	it('holds one update per member, however many are queued', () => {
		const queue = queueOf(2);
		for (let i = 0; i < 10_000; i++) queue.update(i % 7, encodedUpdate(`m${i}`));
		expect(queue.size).toBe(7);
		expect(drain(queue, { max: 7 }).names).toEqual(
			['m9995', 'm9996', 'm9997', 'm9998', 'm9999', 'm9993', 'm9994'].sort((a, b) => a.localeCompare(b)),
		);
	});
});

it('drops an update that fits no packet, and the older one that it replaces', () => {
	const queue = new BroadcastQueue({ userLimit: 1, largestBytes: 100, clock, counters });
	expect(queue.update(1, encodedUpdate('old', 100))).toBe(true);
	expect(queue.update(1, encodedUpdate('new', 101))).toBe(false);
	expect(drain(queue).names).toEqual([]);
});
