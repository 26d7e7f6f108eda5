// The events and counters of a silent member, which is suspect only outside the protocol.

import { expect, it } from 'vitest';
import { TestView } from '../../../test/support/machine-context.ts';

type Step = (node: TestView) => unknown;

const UNTIL = 15_000;
const mark: Step = ({ view }) => view.markSilent(1, 0, UNTIL);
const clear: Step = ({ view }) => view.clearSilent(1);
const accuse: Step = (node) => node.accuse('suspect', 1, 2);
const refute: Step = (node) => node.alive(1, 2);
const die: Step = (node) => node.accuse('dead', 1, 2);

/** The steps are 2 s apart. */
function after(...steps: Step[]): TestView {
	const node = new TestView(8);
	for (const step of steps) {
		node.context.now += 2_000;
		step(node);
	}
	return node;
}

function eventsOf({ context }: TestView): string[] {
	return context.outbox.outputs.flatMap((output) => {
		if (output.type !== 'event') return [];
		const { event } = output;
		return event.type === 'state' ? `${event.to}${'silent' in event.why ? ' (mark)' : ''}` : event.type;
	});
}

it.each<[string, Step[], string[]]>([
	['is marked in two rounds, and answers', [mark, mark, clear, clear], ['suspect (mark)', 'alive (mark)']],
	['is marked, and sends an alive message', [mark, refute], ['suspect (mark)', 'alive (mark)']],
	['is marked, accused, and refutes', [mark, accuse, refute], ['suspect (mark)', 'confirmed', 'alive']],
	['is marked, accused, and answers', [mark, accuse, clear], ['suspect (mark)', 'confirmed']],
	['is accused, marked, and answers', [accuse, mark, clear], ['suspect']],
	['is marked, and dies', [mark, die, clear], ['suspect (mark)', 'dead']],
])('a member that %s has one event for each change', (_, steps, events) => {
	expect(eventsOf(after(...steps))).toEqual(events);
});

it('a mark changes neither gossip nor the digest', () => {
	const node = after(mark);
	expect([node.stateOf(1), node.gossip(), node.context.sums.digest]).toEqual([
		'suspect',
		[],
		after().context.sums.digest,
	]);
});

it('a member is suspect since its mark or its accusation, whichever came first', () => {
	for (const node of [after(mark, accuse), after(accuse, mark, clear)])
		expect(node.context.table.snapshot(1).changedAt).toBe(2_000);
});

it('the time before an accusation does not turn a quick refutation into a return', () => {
	expect(after(mark, accuse, refute).view.returns.isRecent(1)).toBe(false);
	expect(after(accuse, mark, refute).view.returns.isRecent(1)).toBe(true);
});

it('only a refutation is counted as a change from suspect to alive', () => {
	expect(after(mark, clear).context.counters.stateChanges).toEqual({ 'alive>suspect': 1 });
	expect(after(mark, accuse, refute).context.counters.stateChanges).toEqual({ 'alive>suspect': 1, 'suspect>alive': 1 });
});

const minority: Step = ({ context }) => Object.assign(context, { isMinority: true });

it('an accusation replaces the timeout of the roll call as the time of death, except in a small minority', () => {
	const nodes = [after(mark), after(mark, accuse), after(minority, mark), after(minority, mark, accuse)];
	expect(nodes.map(({ view }) => view.deadAt(1))).toEqual([UNTIL, 34_000, UNTIL, UNTIL]);
});

it('the event of a mark has a time of death, which is an estimate outside a small minority', () => {
	const outputOf = (...steps: Step[]) => after(...steps).context.outbox.outputs[0];
	expect(outputOf(mark)).toMatchObject({ event: { deadAt: UNTIL, isEstimate: true } });
	for (const output of [outputOf(minority, mark), outputOf(accuse)]) {
		expect(output).toHaveProperty('event.deadAt');
		expect(output).not.toHaveProperty('event.isEstimate');
	}
});
