// When `missed` is emitted, and which sender and topic it names.

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import { MissedEvents } from './missed-events.ts';

beforeEach(() => {
	vi.useFakeTimers();
});
afterEach(() => {
	vi.useRealTimers();
});

function observed(size = 0) {
	const events: unknown[] = [];
	const missed = new MissedEvents({
		scope: testScope(),
		deadAfterMs: 5_000,
		members: () => new Array(size),
		emit: (event) => events.push(event),
	});
	return { missed, events };
}

it.each([
	['the sender if there is only one', ['b', 'b'], 'b'],
	['no sender if there are several', ['b', 'c', 'b'], undefined],
])('merges a burst of losses into one event that names %s', (_, senders, from) => {
	const { missed, events } = observed();
	for (const sender of senders) missed.emit(sender);
	vi.runAllTimers();
	expect(events).toEqual([{ from }]);
});

it.each([
	['the topic that all have', ['t', 't'], { topic: 't' }],
	['no topic if they differ', ['t', 'u', 't'], {}],
	['no topic if the first is unknown', [undefined, 't'], {}],
	['no topic if a later one is unknown', ['t', undefined], {}],
])('merges a burst of losses into one event that names %s', (_, topics, expected) => {
	const { missed, events } = observed();
	for (const topic of topics) missed.emit('b', topic);
	vi.runAllTimers();
	expect(events).toStrictEqual([{ from: 'b', ...expected }]);
});

/** A staggered report arrives every 10 ms. */
function reportFor(missed: MissedEvents, durationMs: number): void {
	for (let ms = 0; ms < durationMs; ms += 10) {
		missed.emit('b', undefined, true);
		vi.advanceTimersByTime(10);
	}
}

it.each([
	[16, 99],
	[1_000, 5],
])('among %i members, emits %i events for staggered reports, the last one soon after them', (size, count) => {
	const { missed, events } = observed(size);
	reportFor(missed, 9_750);
	expect(events).toHaveLength(count - 1);
	vi.advanceTimersByTime(100);
	expect(events).toHaveLength(count);
});

it('does not let another loss wait for staggered reports', () => {
	const { missed, events } = observed(1_000);
	reportFor(missed, 4_000);
	events.length = 0;
	missed.emit('c');
	vi.advanceTimersByTime(1);
	expect(events).toEqual([{ from: undefined }]);
	vi.runAllTimers();
	expect(events).toHaveLength(1);
});

it('counts the events of the 16 latest senders', () => {
	const { missed } = observed();
	for (const sender of [...'abcdefghijklmnopqrst', undefined, 's']) {
		missed.emit(sender);
		vi.runAllTimers();
	}
	expect(missed.emitted).toMatchObject({ length: 16, 0: { from: 's', count: 2 }, 1: { from: null, count: 1 } });
});

it.each([
	['a suspect that leaves with its incarnation', 'suspect', 7, []],
	['a suspect that leaves with a higher one, as its successor would', 'suspect', 9, [{ from: 'b' }]],
	['a member that has changed its tags and leaves', 'alive', 9, []],
])('judges %s', (_, before, incarnation, expected) => {
	const { missed, events } = observed();
	const note = (from: string, to: string, at: number) =>
		missed.note({ type: 'state', from, to, why: {}, member: { name: 'b', state: to, incarnation: at } } as never);
	note('none', before, 7);
	note(before, 'left', incarnation);
	vi.runAllTimers();
	expect(events).toEqual(expected);
});

it.each([
	['a member that leaves before a probe has succeeded', 'c', 2, [{ from: 'c' }]],
	['no member that leaves after a probe has succeeded', 'c', 1, []],
	['nothing if this node leaves', 'a', 2, []],
])('after a one-way cut, names %s', (_, leaver, health, expected) => {
	const { missed, events } = observed();
	const change = (name: string, from: string, to: string, code = 'heard') =>
		missed.note({ type: 'state', member: { name, state: to, incarnation: 1 }, from, to, why: { code } } as never);
	change('a', 'none', 'alive', 'started');
	missed.note({ type: 'health', to: 2 } as never);
	change('b', 'suspect', 'dead');
	change('b', 'dead', 'alive');
	missed.note({ type: 'health', to: health } as never);
	vi.runAllTimers();
	events.length = 0;
	change(leaver, 'alive', 'left');
	vi.runAllTimers();
	expect(events).toEqual(expected);
});
