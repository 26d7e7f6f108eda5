// A join is slow only while answers are late.

import { expect, it } from 'vitest';
import { testContext } from '../../../test/support/machine-context.ts';
import { JoinPace } from './join-pace.ts';

const SEED = { host: '10.1.0.1', port: 7946 };
const OTHER = { host: '10.1.0.2', port: 7946 };

function newPace({ mayBackOff = true, members = 1 } = {}) {
	const context = testContext(members);
	const pace = new JoinPace(context, () => mayBackOff);
	const after = (ms: number) => {
		context.now += ms;
		return pace;
	};
	const answerAfter = (ms: number, peer = SEED, isAmbiguous = false) => {
		after(ms).noteAnswer(peer, context.now - ms, isAmbiguous);
		return pace;
	};
	return { context, pace, after, answerAfter };
}

it('an answer is late after four ack timeouts', () => {
	expect(newPace().answerAfter(400).isSlow).toBe(false);
	expect(newPace().answerAfter(401).isSlow).toBe(true);
});

it('a node that may not back off repeats its packets at once', () => {
	const { context, answerAfter } = newPace({ mayBackOff: false });
	expect(answerAfter(1_000).mayRepeat(context.now)).toBe(true);
});

it('a stall of the node makes no answer late', () => {
	const { context, pace, after } = newPace();
	after(2_000).noteStall();
	pace.noteAnswer(SEED, context.now - 2_000);
	expect(pace.isSlow).toBe(false);
});

it.each([
	[16, false],
	[17, true],
])('among %i members, a usual stall of the node makes an answer late: %s', (members, isLate) => {
	const { context, pace, after } = newPace({ members });
	after(500).noteStall(true);
	pace.noteAnswer(SEED, context.now - 500);
	expect(pace.isSlow).toBe(isLate);
});

it.each([700, 20_000])('one answer after %i ms counts for 6 s', (ms) => {
	const { after, answerAfter } = newPace({ members: 30 });
	answerAfter(ms);
	expect([after(5_999).isSlow, after(1).isSlow]).toEqual([true, false]);
});

it('a packet is repeated 2 s after the last late answer', () => {
	const { context, after, answerAfter } = newPace();
	const sentAt = context.now;
	answerAfter(1_000);
	expect([after(1_999).mayRepeat(sentAt), after(1).mayRepeat(sentAt)]).toEqual([false, true]);
});

it('a lasting backlog lengthens the interval to its round trip', () => {
	const { context, after, answerAfter } = newPace();
	answerAfter(1_000);
	answerAfter(4_000);
	const sentAt = context.now;
	expect([after(3_999).mayRepeat(sentAt), after(1).mayRepeat(sentAt)]).toEqual([false, true]);
	expect([after(7_999).isSlow, after(1).isSlow]).toEqual([true, false]);
});

it('only a prompt answer of the slow peer to a single packet ends the back-off early', () => {
	const { answerAfter } = newPace();
	answerAfter(1_000);
	expect(answerAfter(1, OTHER).isSlow).toBe(true);
	expect(answerAfter(1, SEED, true).isSlow).toBe(true);
	expect(answerAfter(100).isSlow).toBe(true);
	expect(answerAfter(99).isSlow).toBe(false);
});

it.each([
	[3, 5],
	[16, 5],
	[30, 30],
	[100, 60],
])('with round trips of 1 s among %i members, a node backs off for %i s', (members, seconds) => {
	const { answerAfter } = newPace({ members });
	const paces = Array.from({ length: 70 }, () => answerAfter(1_000).isSlow);
	expect(paces.lastIndexOf(true) + 1).toBe(seconds);
});
