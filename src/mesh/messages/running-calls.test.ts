// The memory limits of topics, and which messages wait or are dropped at them.

import { expect, it, vi } from 'vitest';
import type { Wait } from '../channels/patience.ts';
import { Calls, RunningCalls } from './running-calls.ts';

const MIB = 1_048_576;
const FLOOD: Wait = { from: 'a', isLate: true, isOverdue: true, isFlood: true };

class Fixture {
	now = 0;
	readonly running: RunningCalls;
	readonly #finishes: (() => Promise<void>)[] = [];

	constructor(heapLimitBytes: number = 4_096 * MIB) {
		this.running = new RunningCalls({ clock: { now: () => this.now, wallMs: (at) => at }, heapLimitBytes }, () => {});
	}

	/** Starts calls for a new topic until it would drop a message. */
	exhaust(bytes: number = MIB): Calls {
		const calls = new Calls('t', 'subscribers');
		while (!this.running.drops(calls, 'first')) {
			let finish!: () => void;
			const counted = this.running.add(calls, new Promise<void>((resolve) => (finish = resolve)), bytes);
			this.#finishes.push(() => {
				finish();
				return counted;
			});
		}
		return calls;
	}

	finishOldest(): Promise<void> {
		return this.#finishes.shift()!();
	}
}

it.each([
	[16_384, [128, 128, 4, 4]],
	[2_048, [128, 128, 4, 4]],
	[256, [16, 16, 1, 1]],
])('with a heap of %i MiB, hung topics hold %j MiB', (heap, held) => {
	const fixture = new Fixture(heap * MIB);
	expect(held.map(() => fixture.exhaust().count)).toEqual(held);
});

it('counts a call without data as 1 KiB', () => {
	expect(new Fixture(256 * MIB).exhaust(0).count).toBe(16_384);
});

it.each([
	['a flood while calls may still finish', FLOOD, 4_499, true],
	['a flood after that', FLOOD, 4_500, false],
	['a flood that delays nothing', { ...FLOOD, isOverdue: false }, 30_000, true],
	['an awaited message', { ...FLOOD, isFlood: false }, 30_000, true],
	['an awaited message after 30 s', { ...FLOOD, isFlood: false }, 30_001, false],
	['a sender that has already lost a message', { ...FLOOD, isFlood: false, from: 'first' }, 0, false],
])('at the memory limit, decides whether to hold %s', (_, wait, idleMs, isHeld) => {
	const fixture = new Fixture();
	const calls = fixture.exhaust();
	fixture.now = idleMs;
	expect(fixture.running.holds(calls, wait)).toBe(isHeld);
});

it('ends the stall of a small topic when the others have freed memory', async () => {
	const fixture = new Fixture();
	const [, second] = [fixture.exhaust(), fixture.exhaust(), fixture.exhaust()];
	for (let i = 0; i < 5; i++) await fixture.finishOldest();
	expect([...fixture.running.stalled]).toEqual([second]);
});

it('lets waiting messages continue when a call of a full topic finishes, and only then', async () => {
	const { running } = new Fixture();
	const calls = new Calls('t', 'subscribers');
	const onRoom = vi.fn();
	running.onRoom = onRoom;
	const finished: Promise<void>[] = [];
	while (!running.isFull(calls)) finished.push(running.add(calls, Promise.resolve(), 0));
	await Promise.all(finished);
	expect(onRoom).toHaveBeenCalledOnce();
});
