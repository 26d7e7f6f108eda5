// Which members that are gone a push/pull contains.

import { expect, it } from 'vitest';
import { PEER_META, TestView } from '../../../test/support/machine-context.ts';
import { utf8Text } from '../bytes.ts';
import { localState } from './push-pull.ts';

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
