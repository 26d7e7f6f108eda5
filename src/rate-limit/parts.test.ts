// Counting on several holders, and merging their copies.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { addTo, counterOf, endOf, mergeParts, moveEnd, newerThan, type Parts, resetParts } from './parts.ts';

let ids = 0;
const copyOf = (parts: Parts): Parts => parts.map((part) => ({ ...part, isOwn: false }));
const add = (parts: Parts, amount = 1, endsAt = 60_000): Parts =>
	addTo(parts, { amount, endsAt: endOf(parts) ?? endsAt, forgivesDebt: true }, () => ++ids);
const merge = (parts: Parts, other: Parts): Parts => mergeParts(parts, copyOf(other), 0);

it('holders reach the same counter, in whatever order and however often their copies arrive', async () => {
	const step = fc.tuple(fc.constantFrom('add', 'add', 'take', 'expire', 'reset', 'copy'), fc.nat(2), fc.nat(50));
	await fc.assert(
		fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
			const holders: Parts[] = [[], [], []];
			const copies: Parts[] = [[]];
			for (const [type, at, number] of steps) {
				const parts = holders[at]!;
				if (type === 'add') holders[at] = add(parts, 1, 5_000 + number);
				else if (type === 'copy') holders[at] = merge(parts, copies[number % copies.length]!);
				else if (type === 'reset') resetParts(parts);
				else if (type === 'expire') moveEnd(parts, 5_000 + number);
				else if (endOf(parts) !== undefined) holders[at] = add(parts, -1);
				copies.push(copyOf(holders[at]!));
			}
			for (const at of [0, 1, 2, 0, 1]) holders[at] = [...holders, ...copies].reduce(merge, holders[at]!);
			expect(new Set(holders.map((parts) => JSON.stringify(counterOf(parts, 0)))).size).toBe(1);
		}),
		{ seed: 1 },
	);
});

it('windows that overlap add up, and share the earlier end', () => {
	const parts = merge(add([], 2, 90_000), add([], 3, 60_000));
	expect(counterOf(parts, 0)).toEqual({ count: 5, leftMs: 60_000 });
	expect(parts.map(({ endsAt }) => endsAt)).toEqual([60_000, 60_000]);
});

it('the copy of a window that is about to end neither ends the next one, nor is sent back', () => {
	const next = add([], 1, 60_000);
	const parts = merge(add([], 5, 3), next);
	expect(parts.map(({ endsAt }) => endsAt)).toEqual([3, 60_000]);
	expect(newerThan(parts, next, 0)).toEqual([]);
});

it('a reset outranks what the writer has counted at the same time', () => {
	const writer = add([], 4);
	const other = copyOf(writer);
	resetParts(other);
	add(add(writer));
	expect([merge(writer, other), merge(other, writer)].map((parts) => counterOf(parts, 0).count)).toEqual([0, 0]);
});

it('an older copy undoes neither a moved end, nor the window after a reset', () => {
	const parts = add([], 4, 10_000);
	const older = copyOf(parts);
	moveEnd(parts, 20_000);
	expect(counterOf(merge(parts, older), 0)).toEqual({ count: 4, leftMs: 20_000 });
	const moved = copyOf(parts);
	resetParts(parts);
	expect(counterOf(merge(add(parts, 1, 30_000), moved), 0)).toEqual({ count: 1, leftMs: 30_000 });
});

it('a hit that two holders take back is not owed afterwards', () => {
	const [one, other] = [add([]), [] as Parts];
	const taken = add(merge(other, one), -1);
	const parts = merge(add(one, -1), taken);
	expect([counterOf(parts, 0).count, counterOf(add(parts), 0).count]).toEqual([0, 1]);
});

it('a key keeps its count and a bounded size through a thousand writers', () => {
	let parts: Parts = [];
	for (let writer = 0; writer < 1_000; writer++) parts = add(copyOf(parts));
	expect([counterOf(parts, 0).count, parts.length]).toEqual([1_000, 16]);
});
