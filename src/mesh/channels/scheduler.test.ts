// Which input the scheduler serves at once after a slow turn, and which waits for the next one.

import { expect, it } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import { Scheduler } from './scheduler.ts';

const CALL_MS = 200;

/** A scheduler with a backlog for a slow subscriber. Only input starts a turn. */
function withBacklog() {
	let now = 0;
	let calls = 0;
	const scope = testScope({ clock: { now: () => now, wallMs: () => now }, afterIo: () => () => undefined });
	const deliver = (): undefined => {
		now += CALL_MS;
		calls++;
	};
	const scheduler = new Scheduler(scope, { gate: {} as never, beforeTurn: () => undefined, deliver });
	const incoming = { next: () => new Uint8Array(1) };
	const channel = { incoming, outgoing: { lastReplyBytes: 0 }, acks: {}, links: [], isIdle: true, flush() {} };
	scheduler.wake(channel as never);
	/** Returns the number of calls so far. */
	return (afterMs: number): number => {
		now += afterMs;
		scheduler.receive(() => undefined, true);
		return calls;
	};
}

it('takes a slow turn for no gap, so input that has waited for it causes no further call', () => {
	const receive = withBacklog();
	expect([0, 0, 0].map(receive)).toEqual([1, 1, 1]);
});

it('takes pauses during the rest after a slow turn for no gap', () => {
	const receive = withBacklog();
	expect([0, 50, 50, 50].map(receive)).toEqual([1, 1, 1, 1]);
});

it('serves input at once after a gap that follows the rest', () => {
	const receive = withBacklog();
	expect([0, CALL_MS + 11].map(receive)).toEqual([1, 2]);
});

it('lets its consumer look for a stall before a turn, whether input or the event loop starts it', () => {
	const immediates: (() => void)[] = [];
	const afterIo = (callback: () => void) => {
		immediates.push(callback);
		return () => undefined;
	};
	const scope = testScope({ clock: { now: () => 0, wallMs: () => 0 }, afterIo });
	const steps: string[] = [];
	const consumer = { gate: {} as never, beforeTurn: () => void steps.push('check'), deliver: () => undefined };
	const scheduler = new Scheduler(scope, consumer);
	const incoming = { next: () => void steps.push('turn') };
	const channel = { incoming, outgoing: { lastReplyBytes: 0 }, links: [], isIdle: true, flush() {} };
	scheduler.receive(() => scheduler.wake(channel as never), true);
	scheduler.wake(channel as never);
	immediates.shift()!();
	expect(steps).toEqual(['check', 'turn', 'check', 'turn']);
});
