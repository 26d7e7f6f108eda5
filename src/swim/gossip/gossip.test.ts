// Tests when gossip goes to the successor in hash order, and when an overload slows it down.
import { expect, it } from 'vitest';
import { TestView } from '../../../test/support/machine-context.ts';
import { State } from '../member.ts';
import { Timer } from '../state/timers.ts';
import { Gossip } from './gossip.ts';

const SIZE = 200;

/** A node that has queued updates about this many members. `following` are the others, from its successor on. */
function withUpdates(count: number) {
	const view = new TestView(SIZE);
	const { table, outbox } = view.context;
	for (let member = 1; member <= count; member++) view.alive(member, 2);
	const order = [...table.inHashOrder()];
	const following = [...order.slice(order.indexOf(0) + 1), ...order.slice(0, order.indexOf(0))];
	const gossip = new Gossip(view.context);
	/** Returns the slots of the receivers. */
	const tick = () => {
		const before = outbox.outputs.length;
		gossip.tick();
		return outbox.outputs.slice(before).map((output) => output.type === 'packet' && view.context.liveAt(output.to));
	};
	return { table, following, tick };
}

it('sends one of the first three copies to the successor, and the later ones at random', () => {
	const { following, tick } = withUpdates(1);
	expect(tick()).toEqual([following[0], expect.any(Number), expect.any(Number)]);
	expect(tick()).not.toContain(following[0]);
});

it.each([1, SIZE - 2])('passes over %i suspects, also beyond the end of the order', (suspects) => {
	const { table, following, tick } = withUpdates(1);
	for (const slot of following.slice(0, suspects)) table.setState(slot, State.suspect, 0);
	expect(tick()).toContain(following[suspects]);
});

it('chooses all targets at random if the updates exceed a packet', () => {
	const { following, tick } = withUpdates(6);
	expect(tick()).not.toContain(following[0]);
});

it.each([
	['a late ack and a false suspicion', 200, {}],
	['both, among 16 members', 25, { size: 16 }],
	['both, while tags change', 25, { tagsChangedAt: 0 }],
	['a false suspicion and an old late ack', 25, { lateAckAt: -5_000 }],
	['a late ack and a suspicion that stands', 25, { isRefuted: false }],
])('after %s, repeats a new update in %i ms', (_, intervalMs, changes) => {
	const given = { size: 17, lateAckAt: -4_999, tagsChangedAt: -1_000, isRefuted: true, ...changes };
	const view = new TestView(given.size);
	const { context } = view;
	context.lateAckAt = given.lateAckAt;
	context.outbox.tagsChangedAt = given.tagsChangedAt;
	view.accuse('suspect', 1, 2);
	if (given.isRefuted) view.alive(1, 2);
	const gossip = new Gossip(context);
	gossip.tick();
	gossip.schedule();
	expect(context.timers.at(Timer.gossip)).toBe(intervalMs);
});
