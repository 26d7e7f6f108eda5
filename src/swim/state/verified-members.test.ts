// Tests that verified members have priority only while the table is flooded with unverified ones.

import { describe, expect, it } from 'vitest';
import { TestView } from '../../../test/support/machine-context.ts';
import { utf8 } from '../../base/bytes.ts';
import { State } from '../member.ts';
import { IdentityPool } from './identity.ts';
import { MemberTable, type Slot } from './member-table.ts';
import { VerifiedMembers } from './verified-members.ts';

const pool = new IdentityPool(() => ({}));

function crowdOf(members: number): { crowd: VerifiedMembers; table: MemberTable; answers(slot: Slot): void } {
	const table = new MemberTable();
	for (let i = 0; i < members; i++) {
		const fields = {
			name: utf8(`m${i}`),
			addr: Uint8Array.of(10, 0, i >> 8, i & 255),
			port: 1,
			meta: new Uint8Array(0),
			vsn: Uint8Array.of(1, 5, 2, 0, 0, 0),
		};
		table.insert(pool.identity(fields), 1, State.alive, 1);
	}
	const crowd = new VerifiedMembers(table);
	return {
		crowd,
		table,
		answers(slot) {
			crowd.answered(slot);
			table.seenAt[slot] = 5;
		},
	};
}

describe('flood protection', () => {
	it('stays off while probed members respond, however few have been probed', () => {
		const { crowd, answers } = crowdOf(1_000);
		for (let slot = 0; slot < 10; slot++) {
			answers(slot);
			expect(crowd.isFlooded).toBe(false);
			expect(crowd.nextToProbe()).toBeUndefined();
		}
		expect(crowd.trusts(999)).toBe(true);
	});

	it('gives every second probe to verified members, round-robin', () => {
		const { crowd, answers } = crowdOf(100);
		for (const slot of [1, 2, 3]) answers(slot);
		for (let slot = 50; slot < 60; slot++) crowd.failed(slot);
		expect(crowd.isFlooded).toBe(true);
		const turns = Array.from({ length: 8 }, () => crowd.nextToProbe());
		expect(turns).toEqual([1, undefined, 2, undefined, 3, undefined, 1, undefined]);
		expect([1, 50].map((slot) => crowd.trusts(slot))).toEqual([true, false]);
	});

	it('skips dead and removed members, and treats a reused slot as unverified', () => {
		const { crowd, table, answers } = crowdOf(100);
		for (const slot of [1, 2, 3]) answers(slot);
		for (let slot = 50; slot < 60; slot++) crowd.failed(slot);
		table.setState(1, State.dead, 9);
		table.remove(2);
		expect([crowd.nextToProbe(), crowd.nextToProbe(), crowd.nextToProbe()]).toEqual([3, undefined, 3]);
		table.seenAt[3] = 0;
		expect([crowd.nextToProbe(), crowd.nextToProbe(), crowd.nextToProbe()]).toEqual([undefined, undefined, undefined]);
	});

	it('does not count forgotten members as verified, and keeps the turn of the others', () => {
		const { crowd, answers } = crowdOf(100);
		for (let slot = 1; slot <= 40; slot++) answers(slot);
		for (let slot = 4; slot <= 40; slot++) crowd.forget(slot);
		for (let slot = 50; slot < 60; slot++) crowd.failed(slot);
		expect([crowd.nextToProbe(), crowd.nextToProbe()]).toEqual([1, undefined]);
		crowd.forget(1);
		expect(crowd.nextToProbe()).toBe(2);
	});

	it('begins on a node that has forgotten many verified members, as on a young one', () => {
		const node = new TestView(20);
		const { verified } = node.context;
		for (let slot = 1; slot <= 10; slot++) {
			verified.answered(slot);
			node.accuse('dead', slot, 2);
			node.view.forget(slot);
		}
		for (let slot = 11; slot <= 14; slot++) verified.failed(slot);
		expect(verified.isFlooded).toBe(true);
	});

	it('ends when new members respond again or unverified members are a minority', () => {
		const { crowd, answers } = crowdOf(40);
		for (let slot = 30; slot < 34; slot++) crowd.failed(slot);
		expect(crowd.isFlooded).toBe(true);
		answers(1);
		expect(crowd.isFlooded).toBe(false);
		for (let slot = 30; slot < 40; slot++) crowd.failed(slot);
		expect(crowd.isFlooded).toBe(true);
		for (let slot = 2; slot < 12; slot++) answers(slot);
		expect(crowd.isFlooded).toBe(false);
	});
});
