// How many calls pacing starts in each turn of a process that is busy with them, or with other work.

import { nextTick } from 'node:process';
import { expect, it } from 'vitest';
import type { Scope } from '../runtime/scope.ts';
import { ComputeTime, Pacing } from './pacing.ts';

/**
 * In each turn, up to 60 calls start, and then finish one by one. Each computes for `computeMs`, and `otherMs` of other
 * work is spread between them. Resolves to the mean number of calls in a turn.
 */
async function callsPerTurn(computeMs: number, otherMs: number, lastTimeoutMs = 5_000): Promise<number> {
	let now = 1;
	const callbacks: (() => void)[] = [];
	const later = (callback: () => void): unknown => callbacks.push(callback);
	const scope = {
		timeout: (_: number, callback: () => void) => later(callback),
		runtime: { clock: { now: () => now }, afterIo: later },
	};
	const pacing = new Pacing(scope as unknown as Scope, () => undefined);
	const time = new ComputeTime();
	const counts: number[] = [];
	while (counts.length < 40) {
		const timing = { timeoutMs: 5_000, calledAt: now, startedAt: now, followsWithdrawal: false };
		let count = 0;
		while (count < 60 && !pacing.isHolding) pacing.noteStart(time, timing, count++);
		await Promise.resolve().then(() => new Promise((resolve) => nextTick(resolve)));
		for (let call = 0; call < count; call++) {
			now += computeMs + otherMs / count;
			pacing.noteEnd(time, call === count - 1 ? { ...timing, timeoutMs: lastTimeoutMs } : timing, now);
		}
		for (const callback of callbacks.splice(0)) callback();
		counts.push(count);
	}
	return counts.reduce((sum, count) => sum + count) / counts.length;
}

it('starts about 200 ms of computing in a turn', async () => {
	expect(await callsPerTurn(20, 0)).toBeLessThan(16);
});

it.each([250, 500, 780, 900])('holds no cheap call in a process whose turns have %i ms of other work', async (ms) => {
	expect(await callsPerTurn(0, ms)).toBe(60);
});

it('holds no cheap call because one call of such a turn has a short timeout', async () => {
	expect(await callsPerTurn(0, 500, 1_000)).toBe(60);
});

it('keeps starting cheap calls in a process whose turns have 2 s of other work', async () => {
	expect(await callsPerTurn(0, 2_000)).toBeGreaterThan(20);
});

it('takes one piece of other work between two calls for no computing', () => {
	const time = new ComputeTime();
	for (const ms of [0, 200]) time.add(ms, 1);
	expect(time.meanMs).toBe(0);
});
