// What shortens and extends a suspicion, and the pings that let a suspect refute.

import { describe, expect, it, vi } from 'vitest';
import { PEER_META, TestView, testContext } from '../../../test/support/machine-context.ts';
import { utf8 } from '../../base/bytes.ts';
import { Contact } from '../state/member-table.ts';
import { Timer } from '../state/timers.ts';
import { Suspicion } from './suspicion.ts';
import { Suspicions } from './suspicions.ts';

const [MIN_MS, MAX_MS] = [5_000, 30_000];

// A mass failure must not cause a burst of traffic.
it.each([
	[32, 32],
	[33, 0],
])('with %i suspects, sends %i final pings at once', (suspects, pings) => {
	const context = testContext(1 + suspects);
	const suspicions = new Suspicions(context);
	// Without other members that could confirm it, a suspicion has its final pings before its first reminder.
	for (let slot = 1; slot <= suspects; slot++) suspicions.add(slot, new Suspicion(1, 'n0', 0, 2, context.config));
	context.now = suspicions.get(1)!.nextAt;
	const ping = vi.fn();
	suspicions.expire(ping, () => undefined);
	expect(ping).toHaveBeenCalledTimes(pings);
});

/** Serves the suspicion timer until that time. Returns the times of the pings to `n1`. */
function runUntil({ context, view }: TestView, end: number): number[] {
	const pings: number[] = [];
	while (context.timers.at(Timer.suspicion) <= end) {
		context.now = context.timers.at(Timer.suspicion);
		context.timers.clear(Timer.suspicion);
		view.expireSuspicions((slot) => slot === 1 && pings.push(context.now));
	}
	context.now = end;
	return pings;
}

describe('the final pings', () => {
	function finalPings(node: TestView, accusers: number[]): number[] {
		for (const accuser of accusers) node.accuse('suspect', 1, accuser);
		const pings = runUntil(node, 2 * MIN_MS);
		expect(node.stateOf(1)).toBe('dead');
		return pings;
	}

	it.each([
		[16, [2, 3, 4]],
		[200, [2, 3, 0]],
	])('are on time among %i members with the accusers %j', (size, accusers) => {
		expect(finalPings(new TestView(size), accusers)).toEqual([MIN_MS - 200, MIN_MS - 100]);
	});

	it('of another member of a large cluster come later, but still before the death', () => {
		const [first, ...others] = finalPings(new TestView(200), [2, 3, 4]);
		expect(first).toBeGreaterThan(MIN_MS - 200);
		expect(others).toEqual([first! + 100]);
	});

	it.each([
		[2, false],
		[0, true],
	])('are %i in a roll call with many suspects, if the member is silent: %s', (count, isSilent) => {
		const node = new TestView(200);
		node.context.rollCallUntil = MAX_MS;
		for (let member = 100; member < 200; member++) node.accuse('suspect', member, 2);
		if (isSilent) node.view.markSilent(1, 0, MAX_MS);
		expect(finalPings(node, [2, 3, 0])).toHaveLength(count);
	});

	it('get the refutation before a backlog of updates, also if it is an old one', () => {
		const node = new TestView(200);
		for (let member = 100; member < 200; member++) node.accuse('suspect', member, 2);
		for (const accuser of [2, 3]) {
			node.accuse('suspect', 0, accuser);
			expect(node.gossip()[0]).toBe('alive n0 2 id 100');
		}
	});

	it('are on time among memberlist peers', () => {
		const node = new TestView(200);
		for (let member = 2; member < 200; member++) node.alive(member, 2, { meta: PEER_META });
		expect(finalPings(node, [2, 3, 4])).toEqual([MIN_MS - 200, MIN_MS - 100]);
	});
});

describe('refused connections', () => {
	it.each([
		['suspect', 'its watch is still open', Contact.listens],
		['dead', 'its watch has closed', Contact.disconnected],
	])('leave a member %s after 2 s if %s', (state, _, contact) => {
		const node = new TestView(5);
		node.context.table.contact[1] = contact;
		node.accuse('suspect', 1, 0);
		node.view.suspicions.hasten(1, ['n0', 'n3']);
		runUntil(node, 2_000);
		expect(node.stateOf(1)).toBe(state);
	});
});

it('starts its own suspicions anew when it has refuted one, and broadcasts them again', () => {
	const node = new TestView(5);
	node.accuse('suspect', 1, 0);
	node.accuse('suspect', 2, 3);
	for (const slot of [1, 2]) node.context.outbox.queue.forget(slot);
	node.context.now = 1_000;
	node.accuse('suspect', 0, 3);
	expect([node.view.deadAt(1), node.view.deadAt(2)]).toEqual([1_000 + MAX_MS, MAX_MS]);
	expect(node.gossip().sort()).toEqual(['alive n0 2 id 100', 'suspect n1']);
});

it.each([
	[true, 'it is the accuser', 0, false],
	[false, 'another member is the accuser', 2, false],
	[true, 'the accuser has died', 2, true],
])('reminds a suspect (%s) if %s', (reminds, _, accuser, hasDied) => {
	const node = new TestView(5);
	node.accuse('suspect', 1, accuser);
	if (hasDied) node.accuse('dead', accuser, 0);
	expect(runUntil(node, MIN_MS)).toEqual(reminds ? [MIN_MS] : []);
});

it.each([
	['dead', 'two survivors of six', 6, 2, [0, 5]],
	['suspect', 'one of two survivors of six', 6, 2, [0]],
	['suspect', 'two of three survivors of six', 6, 3, [0, 5]],
	['suspect', 'two survivors of seven', 7, 2, [0, 6]],
])('leaves a member %s after the shortest timeout if %s accuse it', (state, _, size, survivors, accusers) => {
	const node = new TestView(size);
	for (const accuser of accusers) node.accuse('suspect', 1, accuser);
	for (let member = 2; member <= size - survivors; member++) node.accuse('suspect', member, 0);
	runUntil(node, MIN_MS);
	expect(node.stateOf(1)).toBe(state);
});

it('gives a memberlist peer at least the timeout that memberlist would', () => {
	const node = new TestView(20);
	node.alive(2, 2, { meta: PEER_META });
	for (const member of [1, 2]) node.accuse('suspect', member, 0, 2);
	expect([node.view.deadAt(1), node.view.deadAt(2)]).toEqual([MAX_MS, 6 * 5_204]);
});

it('does not count the first named accuser as a confirmation of a suspicion from a state transfer', () => {
	const node = new TestView(5);
	node.membership.suspect(utf8('n1'), 1, utf8(''), 'transfer', undefined);
	node.accuse('suspect', 1, 2);
	expect([node.view.deadAt(1), node.gossip()]).toEqual([MAX_MS, ['suspect n1']]);
});

it('declares a member dead right after late confirmations have shortened its timeout', () => {
	const node = new TestView(5);
	node.accuse('suspect', 1, 0);
	runUntil(node, MIN_MS + 1_000);
	for (const accuser of [2, 3]) node.accuse('suspect', 1, accuser);
	expect(runUntil(node, MIN_MS + 1_500)).toEqual([MIN_MS + 1_000, MIN_MS + 1_100]);
	expect(node.stateOf(1)).toBe('dead');
});

it.each([
	['repeats its own accusation while it lacks confirmations', [0, 2], false, ['suspect n1']],
	['does not repeat that of another member', [2], false, []],
	['does not repeat its own while it is cut off', [0], true, []],
])('at a reminder, a node %s', (_, accusers, isCutOff, gossip) => {
	const node = new TestView(8);
	for (const accuser of accusers) node.accuse('suspect', 1, accuser);
	node.context.outbox.queue.forget(1);
	node.view.markSilent(1, 0, MAX_MS);
	node.context.isMinority = isCutOff;
	runUntil(node, MIN_MS);
	expect(node.gossip()).toEqual(gossip);
});
