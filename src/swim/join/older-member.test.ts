// A new node has found its cluster only when it has the member list of an older member.

import { expect, it, vi } from 'vitest';
import { recordOf, testContext } from '../../../test/support/machine-context.ts';
import { decodeTags, encodeTags } from '../../wire/index.ts';
import { State } from '../member.ts';
import type { Ack } from '../message.ts';
import { IdentityPool } from '../state/identity.ts';
import { OlderMember } from './older-member.ts';

/** This node has `lb` 12, and knows one other member. */
function beside(lb: string) {
	const context = testContext(0);
	const { table } = context;
	const identities = new IdentityPool(decodeTags, 4);
	for (const [i, each] of ['12', lb].entries())
		table.insert(identities.identity(recordOf(i, { meta: encodeTags({ lb: each }) })), 1, State.alive, 0);
	const contact = vi.fn();
	const search = new OlderMember(context, { contact, isIdle: () => true });
	const seqNo = context.nextSeqNo() + 1;
	const answer = (uptimeMs: number, { a, b } = { a: 1, b: 1 }) =>
		search.ack({ seqNo, uptimeMs, digestA: a, digestB: b } as Ack);
	return { context, search, contact, answer, address: table.identity(1).address };
}

it.each([
	[3_000, false],
	[3_001, true],
])('a seed that started %i ms earlier is older: %s', (uptimeMs, isOlder) => {
	const { context, search, answer, address } = beside('11');
	context.now += 500;
	search.noteJoin(address, true, []);
	answer(uptimeMs + context.uptimeMs);
	expect(search.isFound).toBe(isOlder);
});

it('joins an older member that it knows only by gossip', () => {
	const { search, contact, answer, address } = beside('11');
	search.check(search.candidates(() => true));
	answer(60_000);
	expect(contact).toHaveBeenCalledWith(expect.objectContaining({ address }));
	expect(search.isFound).toBe(false);
	search.noteJoin(address, true, []);
	expect(search.isFound).toBe(true);
});

it('needs no list from an older member that has the same digest', () => {
	const { context, search, contact, answer } = beside('11');
	search.check(search.candidates(() => true));
	answer(60_000, context.sums.digest);
	expect([search.isFound, contact.mock.calls]).toEqual([true, []]);
});

it('waits for a member whose record is old, even if it is no seed', () => {
	expect(beside('4').search.candidates(() => false)).toHaveLength(1);
	expect(beside('11').search.candidates(() => false)).toHaveLength(0);
});

it('takes a member without channels for older, and sends it nothing', () => {
	const { context, search, address } = beside('4');
	search.noteJoin(address, true, []);
	expect([search.isFound, context.outbox.outputs]).toEqual([true, []]);
});

it('asks no member if only TCP has worked, but accepts a late answer', () => {
	const { search, answer } = beside('11');
	search.check(search.candidates(() => true));
	search.noteJoin({ host: '10.9.9.9', port: 7946 }, false, []);
	expect(search.candidates(() => true)).toHaveLength(0);
	answer(60_000);
	expect(search.candidates(() => true)).toHaveLength(1);
});

it('stops asking a member that never answers', () => {
	const { context, search } = beside('11');
	for (let period = 0; period < 100; period++) search.check(search.candidates(() => true));
	expect(context.counters.pingsSent).toBe(10);
});
