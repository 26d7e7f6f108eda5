// Which other members a draining voter can rely on to keep the quorum of a run.

import { describe, expect, it } from 'vitest';
import { testMember } from '../../../test/support/status-source.ts';
import type { Member, MeshEvent } from '../../swim/index.ts';
import { EXTENSION_TAG, MESH_VERSION } from '../../swim/versions.ts';
import { NeededVotes } from './needed-votes.ts';
import type { Tags } from './protocol.ts';
import type { Ledger } from './schedules/ledger.ts';
import type { Voter } from './voter.ts';

const WORKERS = { role: 'worker' };

function worker(name: string, tags: Tags = {}, state: Member['state'] = 'alive'): Member {
	return testMember(name, { state, tags: { [EXTENSION_TAG]: `${MESH_VERSION}`, ...WORKERS, ...tags } });
}

/** `self` has voted for runs on `runner`, one for each quorum. An undefined quorum is one that `self` does not know. */
function neededVotes(others: readonly Member[], quorums: readonly (number | undefined)[] = [2]): NeededVotes {
	const self = worker('self');
	const ids = quorums.map((_, i) => `${i}`);
	const voter: Partial<Voter> = { given: () => [{ name: 'runner', tags: WORKERS, ids }] };
	const ledger: Partial<Ledger> = { mayRunOn: () => true };
	return new NeededVotes({
		machine: { self, members: () => [self, ...others] },
		voter: voter as Voter,
		ledger: ledger as Ledger,
		quorumOf: (_, id) => quorums[Number(id)],
	});
}

it.each([
	['alive', [], worker('third')],
	['suspect', ['runner'], worker('third', {}, 'suspect')],
	['outside the group', ['runner'], worker('third', { role: 'web' })],
])('with a quorum of 2 and a third member that is %s, waits for %j', (_, runners, third) => {
	expect(neededVotes([worker('runner'), third]).runners(0)).toEqual(runners);
});

it('waits for a member if only one of its runs would lose its quorum', () => {
	expect(neededVotes([worker('runner'), worker('third')], [2, 3]).runners(0)).toEqual(['runner']);
});

it('assumes a majority of the live members for a schedule that it has not registered', () => {
	const others = [worker('runner'), worker('third'), worker('fourth', {}, 'dead')];
	expect(neededVotes(others, [undefined]).runners(0)).toEqual([]);
});

it('counts on a draining runner, and on the members that still have a weight', () => {
	expect(neededVotes([worker('runner', { w: '0' }), worker('third')]).runners(0)).toEqual([]);
});

describe('a third member with the weight 0', () => {
	const member = worker('third', { w: '0' });
	const drained = { type: 'update', member, previous: worker('third') };
	const retagged = { type: 'update', member, previous: member };
	const changed = (state: Member['state']): object => ({ type: 'state', member: { ...member, state } });

	it.each([
		['has given up its weight', ['runner'], [drained]],
		['has given up its weight, and refuted a suspicion', ['runner'], [drained, changed('suspect'), changed('alive')]],
		['has only changed other tags', [], [retagged]],
		['has restarted since its drain', [], [drained, { type: 'restart', member }]],
		['has left since its drain, and come back', [], [drained, changed('left'), changed('alive')]],
	])('that %s lets this node wait for %j', (_, runners, events) => {
		const needed = neededVotes([worker('runner'), member]);
		for (const event of events) needed.note(event as MeshEvent);
		expect(needed.runners(0)).toEqual(runners);
	});
});
