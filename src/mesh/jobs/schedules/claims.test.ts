// Which responses let a claim succeed, and how long a round waits for them.

import { describe, expect, it, vi } from 'vitest';
import { testGroup } from '../../../../test/support/job-group.ts';
import { testMember } from '../../../../test/support/status-source.ts';
import type { Member } from '../../../swim/index.ts';
import type { GroupContext } from '../context.ts';
import type { Row, Verdict } from '../protocol.ts';
import { Claim, Claims } from './claims.ts';
import { CLAIM_MS, Ledger } from './ledger.ts';
import type { Schedule } from './schedule.ts';

const DUE_AT = 60_000;
const STORED: Row = { since: 1, last: 0, dueAt: 0, verdict: 'stored' };

function newClaim(schedule = { entry: { last: 0 } } as Schedule): Claim {
	return new Claim(0, schedule, { dueAt: DUE_AT, merged: 0 });
}

it('does not count the previous runner once it has left the group', () => {
	const claim = newClaim();
	claim.count('a', STORED, true);
	claim.count('previous runner', STORED, false);
	expect(claim.obstacle(2)).toEqual({ reason: 'votes', detail: '1 of 2 members have stored its claim' });
	claim.count('b', STORED, true);
	expect(claim.obstacle(2)).toBeUndefined();
});

describe('a claim that this node has stored', () => {
	/** The verdicts are those of `b`, `c` and so on. */
	function claimWith(...verdicts: Verdict[]): Claim {
		const claim = newClaim();
		claim.count('a', STORED, true);
		for (const [i, verdict] of verdicts.entries()) claim.count('bcd'[i]!, { ...STORED, verdict }, true);
		return claim;
	}

	it.each([
		['claimed', { reason: 'hand-over', detail: 'c has stored the claim of another member' }],
		['running', { reason: 'overrun', detail: 'the previous run on c has not ended' }],
	] as const)('fails despite its quorum if one member responds with %s', (verdict, obstacle) => {
		expect(claimWith('stored', verdict).obstacle(2)).toEqual(obstacle);
	});

	it('fails despite its quorum if this node has learned that the due time was started', () => {
		const claim = claimWith('stored');
		claim.schedule.entry.last = DUE_AT;
		expect(claim.obstacle(2)?.reason).toBe('hand-over');
	});

	it('fails if it is too early for half of the members', () => {
		expect(claimWith('stored', 'early').obstacle(0)).toBeUndefined();
		expect(claimWith('stored', 'early', 'early').obstacle(0)?.reason).toBe('clock');
	});

	it('expires a second before the members give it up', () => {
		expect(claimWith().hasExpired(CLAIM_MS - 1_001)).toBe(false);
		expect(claimWith().hasExpired(CLAIM_MS - 1_000)).toBe(true);
	});
});

describe('a round', () => {
	/** Node `a` claims a due time at the time 0. The members in `silent` do not respond, and have these states. */
	function round(responders: readonly string[], silent: Record<string, Member['state']> = {}) {
		const group = testGroup([...responders, ...Object.keys(silent)]);
		const asked: string[] = [];
		const wakeAt = vi.fn();
		const context: GroupContext = {
			...group.context,
			wakeAt,
			member: (name) => testMember(name, { state: silent[name] ?? 'alive' }),
			send: async (to) => void asked.push(...to),
		};
		const ledger = new Ledger(context.scope, 'a');
		const entry = ledger.register({ now: 0, wall: DUE_AT }, 'id', () => undefined);
		const claim = newClaim({ id: 'id', entry } as Schedule);
		const claims = new Claims(context, ledger);
		const receive = (name: string): void => claims.receive(0, name, { ...group.response('reserved'), rows: [STORED] });
		function begin(): void {
			claims.begin(0, [claim]);
			for (const name of responders) receive(name);
		}
		return { claims, claim, asked, wakeAt, begin, receive };
	}

	it.each([
		[0, 'dead members', ['b'], { c: 'dead', d: 'dead' }],
		[500, 'a suspect', ['b'], { c: 'suspect' }],
		[2_000, 'an alive member', ['b', 'c'], { d: 'suspect', e: 'alive' }],
		[7_000, 'half of the members', ['b'], { c: 'suspect', d: 'suspect' }],
	] as const)('waits %i ms for %s', (waitMs, _, responders, silent) => {
		const { claims, begin } = round(responders, silent);
		begin();
		let now = 0;
		while (now < CLAIM_MS && claims.step(now).length === 0) now += 50;
		expect(now).toBe(waitMs);
	});

	it('asks for a step when it begins, because no member may respond', () => {
		const { wakeAt, begin } = round([], { b: 'alive' });
		begin();
		expect(wakeAt).toHaveBeenCalled();
	});

	it('ends once, and ignores later responses', () => {
		const { claims, claim, begin, receive } = round(['b'], { c: 'dead' });
		begin();
		expect(claims.step(0)).toEqual([claim]);
		receive('c');
		expect([...claim.responders]).toEqual(['b']);
		expect(claims.step(0)).toEqual([]);
	});

	it('ignores a verdict on a schedule that it has not claimed', () => {
		const { claims, claim, begin } = round([], { b: 'alive' });
		begin();
		claims.receive(0, 'b', { type: 'reserved', group: {}, round: 0, ids: ['other'], rows: [STORED] });
		expect(claim.responders.size).toBe(0);
	});

	it('also asks a member outside the group that may still be in a run', () => {
		const { claim, asked, begin } = round(['b']);
		claim.schedule.entry.history.add({ dueAt: 1, runner: 'former', outcome: 'unknown', isActive: true });
		begin();
		expect(asked).toEqual(['b', 'former']);
	});
});
