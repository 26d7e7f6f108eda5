// Which members that are gone a push/pull contains, and which entries of a peer are rejected.

import { expect, it } from 'vitest';
import { PEER_META, recordOf, TestView } from '../../../test/support/machine-context.ts';
import { utf8Text } from '../../base/bytes.ts';
import { State } from '../member.ts';
import type { PushPullNode } from '../message.ts';
import { localState, mergeRemoteState } from './push-pull.ts';

it('omits a memberlist peer 15 s after its leave, except in a join', () => {
	const node = new TestView(4);
	for (const peer of [1, 2]) node.alive(peer, 2, { meta: PEER_META });
	node.accuse('dead', 1, 1, 2);
	node.accuse('dead', 2, 3, 2);
	node.accuse('dead', 3, 3);
	const names = (join: boolean): string[] => localState(node.context, join).nodes.map(({ name }) => utf8Text(name));
	node.context.now += 14_999;
	expect(names(false)).toEqual(['n0', 'n1', 'n2', 'n3']);
	node.context.now += 1;
	expect(names(false)).toEqual(['n0', 'n2', 'n3']);
	expect(names(true)).toEqual(['n0', 'n1', 'n2', 'n3']);
});

function merge({ context, membership }: TestView, nodes: PushPullNode[]): string | undefined {
	return mergeRemoteState(context, membership, { nodes, join: false, userState: new Uint8Array(0) }, false);
}

const entryOf = (member: number): PushPullNode => ({ ...recordOf(member), incarnation: 1, state: State.alive });

it('skips an entry with an unknown state, and merges the others', () => {
	const node = new TestView(1);
	merge(node, [{ ...entryOf(1), state: 9 }, entryOf(2)]);
	expect([node.stateOf(1), node.stateOf(2)]).toEqual(['none', 'alive']);
	expect(node.events('rejected')).toMatchObject([{ code: 'bad-field', detail: 'state 9 in a push/pull' }]);
});

it('merges nothing if a member speaks an unsupported protocol version', () => {
	const node = new TestView(1);
	const newer = { ...entryOf(1), vsn: Uint8Array.of(1, 9, 9, 2, 5, 4) };
	expect(merge(node, [newer, entryOf(2)])).toBe('protocol version 9 is not in [1, 5]');
	expect(node.stateOf(2)).toBe('none');
});
