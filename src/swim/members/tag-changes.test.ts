// A tag change raises the incarnation, but is no refutation.

import { describe, expect, it } from 'vitest';
import { recordOf, TestView } from '../../../test/support/machine-context.ts';
import { EMPTY, utf8 } from '../../base/bytes.ts';
import { State } from '../member.ts';
import type { IdentityFields } from '../state/identity.ts';
import { listsSelf } from '../streams/push-pull.ts';

const meta = utf8('load');

function changedAt(now: number): TestView {
	const view = new TestView(3);
	view.context.now = now;
	view.membership.renewSelf(1, { addr: recordOf(0).addr, meta });
	return view;
}

describe('a tag change of this node', () => {
	it('is held back after three periods without contact, until the next contact', () => {
		expect(changedAt(600).gossip()).toEqual(['alive n0 2 id 100']);
		const view = changedAt(601);
		expect(view.gossip()).toEqual([]);
		view.membership.tagChanges.noteContact();
		expect(view.gossip()).toEqual(['alive n0 2 id 100']);
	});

	it('leaves no older record queued when it is held back', () => {
		const view = changedAt(0);
		view.context.now = 601;
		view.membership.renewSelf(2, { addr: recordOf(0).addr, meta: utf8('newer') });
		expect(view.gossip()).toEqual([]);
	});

	it('leaves an earlier accusation to be refuted, once', () => {
		const view = changedAt(0);
		expect([view.accuse('suspect', 0, 1), view.accuse('suspect', 0, 2, 2)]).toEqual(['new', 'stale']);
		expect(view.events('refuted')).toMatchObject([{ by: 'n1', incarnation: 3 }]);
	});

	it('need not have reached a peer that lists the node, but a refutation must have', () => {
		const view = changedAt(0);
		const state = { join: false, userState: EMPTY, nodes: [{ ...recordOf(0), incarnation: 1, state: State.alive }] };
		expect(listsSelf(view.context, state)).toBe(true);
		view.accuse('suspect', 0, 1);
		expect(listsSelf(view.context, state)).toBe(false);
	});
});

describe('an accused member', () => {
	it.each<[string, string[], number, Partial<IdentityFields>]>([
		['new tags', ['dead n1'], 2, { meta }],
		['its old tags after several changes', ['dead n1'], 3, {}],
		['a refutation', [], 2, {}],
		['a new process', [], 9, { meta, processId: 7 }],
	])('that returns with %s is sent %j', (_, expected, incarnation, changes) => {
		const view = new TestView(3);
		view.accuse('dead', 1, 2);
		view.alive(1, incarnation, changes);
		expect(view.sent()).toEqual(expected);
	});

	it.each([
		[0, ['suspect n1']],
		[2, []],
	])('that n%i suspects is sent %j after a tag change', (accuser, expected) => {
		const view = new TestView(3);
		view.accuse('suspect', 1, accuser);
		view.alive(1, 2, { meta });
		expect(view.sent()).toEqual(expected);
	});
});
