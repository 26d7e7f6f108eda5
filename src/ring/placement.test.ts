// A placement is updated from the event log when it is read.

import { expect, it } from 'vitest';
import { testMember } from '../../test/support/status-source.ts';
import { createHashRing } from './hash-ring.ts';
import { placementOf } from './placement.ts';

it('follows a change of tags that the log has already dropped', () => {
	const ring = createHashRing();
	ring.add('a');
	const members = [testMember('a', { tags: { role: 'db' } })];
	const events = { last: 1, after: () => ({ events: [], missed: true }) };
	const group = placementOf({ members, ring, events, member: () => members[0] }, { role: 'db' });
	expect(group.ring.owner('key')).toBe('a');
	members[0] = testMember('a', { tags: { role: 'api' } });
	events.last++;
	expect(group.ring.owner('key')).toBeUndefined();
});

it('names only members of the group as the heirs of one', () => {
	const ring = createHashRing();
	const members = Object.entries({ a: 'db', b: 'db', c: 'api' }).map(([name, role]) =>
		testMember(name, { tags: { role } }),
	);
	for (const { name } of members) ring.add(name);
	const events = { last: 1, after: () => ({ events: [], missed: false }) };
	const source = { members, ring, events, member: (name: string) => members.find((each) => each.name === name) };
	expect(placementOf(source, { role: 'db' }).ring.heirs('a')).toMatchObject([{ member: 'b' }]);
});
