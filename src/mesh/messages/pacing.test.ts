// How many calls pacing starts in each turn of a process that is busy with them, or with other work.

import { nextTick } from 'node:process';
import { expect, it } from 'vitest';
import type { Scope } from '../runtime/scope.ts';
import { ComputeTime, Pacing } from './pacing.ts';

type Limits = Partial<Record<'timeoutMs' | 'lastTimeoutMs' | 'deadAfterMs', number>>;

/**
 * In each turn, up to 60 calls start, and then finish one by one. Each computes for `computeMs`, and `otherMs` of other
 * work is spread between them. Resolves to the mean number of calls in a turn.
 */
async function callsPerTurn(computeMs: number, otherMs: number, limits: Limits = {}): Promise<number> {
	const { timeoutMs = 5_000, lastTimeoutMs = timeoutMs, deadAfterMs = 5_000 } = limits;
	let now = 1;
	const callbacks: (() => void)[] = [];
	const later = (callback: () => void): unknown => callbacks.push(callback);
	const scope = {
		timeout: (_: number, callback: () => void) => later(callback),
		runtime: { clock: { now: () => now }, afterIo: later },
	};
	const pacing = new Pacing(scope as unknown as Scope, deadAfterMs, () => undefined);
	const time = new ComputeTime();
	const counts: number[] = [];
	while (counts.length < 40) {
		const timing = { timeoutMs, calledAt: now, startedAt: now, followsWithdrawal: false };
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
	expect(await callsPerTurn(0, 500, { lastTimeoutMs: 1_000 })).toBe(60);
});

it.each<[number, Limits]>([
	[300, { timeoutMs: 1_000 }],
	[450, { timeoutMs: 1_000 }],
	[900, { deadAfterMs: 800 }],
	[3_000, { timeoutMs: 30_000, deadAfterMs: 90_000 }],
])('holds no cheap call if turns of %i ms do no harm with %o', async (ms, limits) => {
	expect(await callsPerTurn(0, ms, limits)).toBe(60);
});

it.each<[number, Limits]>([
	[10, { timeoutMs: 1_000 }],
	[20, { timeoutMs: 30_000 }],
	[20, { timeoutMs: 2_000, deadAfterMs: 90_000 }],
])('paces calls of %i ms whose turns threaten either limit of %o', async (ms, limits) => {
	expect(await callsPerTurn(ms, 0, limits)).toBeLessThan(320 / ms);
});

it('keeps starting cheap calls in a process whose turns have 2 s of other work', async () => {
	expect(await callsPerTurn(0, 2_000)).toBeGreaterThan(20);
});

it('takes one piece of other work between two calls for no computing', () => {
	const time = new ComputeTime();
	for (const ms of [0, 200]) time.add(ms, 1);
	expect(time.meanMs).toBe(0);
});
