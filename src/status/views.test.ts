// Tests the counting of agreeing and differing views.

import { describe, expect, it } from 'vitest';
import { testMember } from '../../test/support/status-source.ts';
import type { Member } from '../swim/index.ts';
import { Views } from './views.ts';

const OURS = { a: 1, b: 2 };
const THEIRS = { a: 3, b: 4 };
const DIGEST = '0000000100000002';

function known(...members: Member[]): (name: string) => Member | undefined {
	return (name) => members.find((member) => member.name === name);
}

describe('views', () => {
	it('counts the local node as agreeing when it is the only member', () => {
		expect(new Views().summary(OURS, known(testMember('a')))).toEqual({ of: 1, agree: 1, digest: DIGEST, others: [] });
	});

	it('counts members with a known digest and lists those that differ, with the start time', () => {
		const views = new Views();
		const members = known(...['a', 'b', 'c', 'd'].map((name) => testMember(name)));
		views.note('b', OURS, true, 10);
		views.note('c', THEIRS, false, 20);
		views.note('c', { a: 5, b: 6 }, false, 30);
		expect(views.summary(OURS, members)).toEqual({
			of: 3,
			agree: 2,
			digest: DIGEST,
			others: [{ member: 'c', digest: '0000000500000006', heardAt: 30, differsSince: 20 }],
		});
		views.note('c', OURS, true, 40);
		views.note('c', THEIRS, false, 50);
		expect(views.summary(OURS, members).others[0]?.differsSince).toBe(50);
	});

	it('excludes memberlist peers and members that are removed or not alive', () => {
		const views = new Views();
		for (const name of ['dead', 'foreign', 'gone', 'left', 'suspect']) views.note(name, THEIRS, false, 1);
		views.forget('gone');
		const members = known(
			testMember('a'),
			testMember('dead', { state: 'dead' }),
			testMember('foreign', { own: false }),
			testMember('gone'),
			testMember('left', { state: 'left' }),
			testMember('suspect', { state: 'suspect' }),
		);
		const { of, agree, others } = views.summary(OURS, members);
		expect({ of, agree, others }).toEqual({ of: 1, agree: 1, others: [] });
	});
});
