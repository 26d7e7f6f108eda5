// Whom a displaced node tells that it leaves.

import { expect, it } from 'vitest';
import { PEER_META, recordOf, TestView } from '../../../test/support/machine-context.ts';
import { GracefulLeave } from './graceful-leave.ts';

it.each([
	['tells only memberlist peers, if the process with its name has a higher incarnation', 2, ['ping n2', 'dead n0']],
	['tells nobody, if that would remove the process with its name', 1, []],
])('a displaced node that leaves %s', (_, incarnation, expected) => {
	const node = new TestView(3);
	const { context, membership } = node;
	node.alive(2, 2, { meta: PEER_META });
	context.phase = 'conflicted';
	context.holder = { identity: context.identities.identity(recordOf(0, { port: 8000 })), incarnation };
	const leave = new GracefulLeave(context, membership);
	leave.start(1);
	leave.tick();
	expect(node.sent()).toEqual(expected);
	expect(node.gossip()).not.toContain('dead n0');
});
