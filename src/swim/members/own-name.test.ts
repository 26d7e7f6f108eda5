// A node is displaced only by a running process, and takes its name back when that process is gone.

import { describe, expect, it, vi } from 'vitest';
import { PEER_META, recordOf, TestView } from '../../../test/support/machine-context.ts';
import type { Ack } from '../message.ts';
import { addressOf } from '../state/identity.ts';

const RIVAL = { port: 8000, processId: 7 };

/** Another process has announced the name of this node at incarnation 5. */
function challenged(size = 2) {
	const onNameRetaken = vi.fn();
	const node = new TestView(size, { onNameRetaken });
	const { context } = node;
	const { rivalCheck } = node.membership.ownName;
	const seqNo = context.nextSeqNo() + 1;
	node.alive(0, 5, RIVAL);
	const ack = (): boolean => rivalCheck.ack({ seqNo } as Ack);
	function timeOut(): void {
		for (let i = 0; i < 5; i++) rivalCheck.tick();
	}
	return { node, context, onNameRetaken, rivalCheck, ack, timeOut };
}

describe('a record that equals that of this node', () => {
	it.each([
		['known', 'has the id of this process', 100, 100, 1],
		['stale', 'has the id of another process', 100, 7, 2],
		['known', 'has an id, but this process has none', undefined, 7, 1],
	])('is %s if it %s', (result, _, ownId, processId, incarnation) => {
		const node = new TestView(2);
		const { table, identities } = node.context;
		table.setRecord(0, identities.identity(recordOf(0, { processId: ownId })), 1, 1);
		expect([node.alive(0, 1, { processId }), node.context.incarnation]).toEqual([result, incarnation]);
	});
});

describe('a rival with a higher incarnation', () => {
	it('is superseded if it answers no ping', () => {
		const { context, onNameRetaken, rivalCheck, timeOut } = challenged();
		expect(rivalCheck.isPending).toBe(true);
		timeOut();
		expect([context.phase, context.incarnation, rivalCheck.isPending]).toEqual(['running', 6, false]);
		expect(onNameRetaken.mock.calls).toEqual([[false]]);
	});

	it('displaces this node if it answers, with the highest of its records', () => {
		const { node, context, ack } = challenged();
		node.alive(0, 7, RIVAL);
		node.alive(0, 6, RIVAL);
		expect(ack()).toBe(true);
		expect([context.phase, context.holder?.incarnation]).toEqual(['conflicted', 7]);
	});

	it('does not displace a node that has outranked it meanwhile, or is leaving', () => {
		const [outranking, leaving] = [challenged(), challenged()];
		outranking.node.accuse('suspect', 0, 1, 5);
		leaving.context.phase = 'leaving';
		for (const { ack } of [outranking, leaving]) ack();
		expect([outranking.context.phase, leaving.context.phase]).toEqual(['running', 'leaving']);
	});

	it('keeps the name without an answer once it has come back three times', () => {
		const { node, context, timeOut } = challenged();
		const phases = [10, 20, 30].map((incarnation) => {
			timeOut();
			node.alive(0, incarnation, RIVAL);
			return context.phase;
		});
		expect(phases).toEqual(['running', 'running', 'conflicted']);
	});
});

describe('a displaced node', () => {
	function displaced(size?: number): ReturnType<typeof challenged> {
		const parts = challenged(size);
		parts.ack();
		return parts;
	}

	it('takes its name back when the latest record of the holder is dead', () => {
		const { node, context, onNameRetaken } = displaced();
		node.alive(0, 7, RIVAL);
		node.alive(0, 6, RIVAL);
		node.accuse('dead', 0, 1, 6);
		node.accuse('suspect', 0, 1, 7);
		expect(context.phase).toBe('conflicted');
		node.accuse('dead', 0, 1, 7);
		expect([context.phase, context.incarnation]).toEqual(['running', 8]);
		expect(onNameRetaken.mock.calls).toEqual([[true]]);
	});

	it('takes its name back only once', () => {
		const { node, onNameRetaken } = displaced(1);
		const { ownName } = node.membership;
		node.alive(0, 6, { ...RIVAL, meta: PEER_META });
		ownName.isFree();
		ownName.isFree();
		ownName.unreachable(addressOf(recordOf(0, RIVAL)));
		expect(onNameRetaken).toHaveBeenCalledTimes(1);
	});

	it.each([
		['running', 'the holder, and knows no member', 1, RIVAL],
		['conflicted', 'the holder, but knows a member', 2, RIVAL],
		['conflicted', 'another address', 1, { port: 9000 }],
	])('is %s after it has failed to reach %s', (phase, _, size, changes) => {
		const { node, context } = displaced(size);
		node.membership.ownName.unreachable(addressOf(recordOf(0, changes)));
		expect(context.phase).toBe(phase);
	});

	it.each([
		['running', 'a memberlist peer', { meta: PEER_META }],
		['conflicted', 'a longbow-mesh node', {}],
	])('is %s when the state of a peer no longer lists a holder that is %s', (phase, _, changes) => {
		const { node, context } = displaced();
		node.alive(0, 6, { ...RIVAL, ...changes });
		node.membership.ownName.isFree();
		expect(context.phase).toBe(phase);
	});
});
