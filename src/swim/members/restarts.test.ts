// Each restart is reported once, also if records arrive late or without a process id.

import { expect, it } from 'vitest';
import { TestView } from '../../../test/support/machine-context.ts';
import { PROCESS_ID_REQUEST } from './restarts.ts';

it('reports each new process once, although late records bring back earlier ids', () => {
	const node = new TestView(2);
	for (const [i, processId] of [7, 101, 7, 8].entries()) node.alive(1, 2 + i, { processId });
	expect(node.events('restart')).toHaveLength(2);
});

it.each([undefined, PROCESS_ID_REQUEST])('asks a member whose record has the id %s, and reports its restart', (id) => {
	const node = new TestView(2);
	node.alive(1, 2, { processId: id });
	expect(node.sent()).toEqual([`alive n1 2 id ${PROCESS_ID_REQUEST}`]);
	expect(node.events('restart')).toHaveLength(0);
	node.alive(1, 2, { processId: 7 });
	expect(node.events('restart')).toHaveLength(1);
});

it('sends both ids to a member of which two processes have used one incarnation', () => {
	const node = new TestView(2);
	for (const processId of [undefined, 101, 7]) node.alive(1, 1, { processId });
	expect(node.sent()).toEqual(['alive n1 1 id 101', 'alive n1 1 id 7']);
});

it('raises its own incarnation when it receives its record with the id of another process', () => {
	const node = new TestView(2);
	node.alive(0, 1, { processId: undefined });
	expect(node.context.incarnation).toBe(1);
	node.alive(0, 1, { processId: 7 });
	expect(node.context.incarnation).toBe(2);
});

it('does not take a new member for a restart of one that was removed', () => {
	const node = new TestView(2);
	node.alive(1, 2, { processId: 7 });
	node.accuse('dead', 1, 1, 2);
	node.membership.forget(1);
	node.context.outbox.clear();
	for (const incarnation of [1, 2]) node.alive(2, incarnation);
	expect([node.stateOf(1), node.events('restart')]).toEqual(['none', []]);
});
