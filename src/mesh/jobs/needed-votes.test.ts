// Which other members a draining voter can rely on to keep the quorum of a run.

import { expect, it } from 'vitest';
import { testMember } from '../../../test/support/status-source.ts';
import { EXTENSION_TAG, MESH_VERSION } from '../../swim/versions.ts';
import { NeededVotes } from './needed-votes.ts';
import type { Ledger } from './schedules/ledger.ts';
import type { Voter } from './voter.ts';

it.each([
	['alive', []],
	['suspect', ['runner']],
] as const)('with a quorum of 2 and a third member that is %s, waits for %j', (state, runners) => {
	const tags = { [EXTENSION_TAG]: `${MESH_VERSION}` };
	const self = testMember('self', { tags });
	const members = [self, testMember('runner', { tags }), testMember('third', { tags, state })];
	const voter: Partial<Voter> = { given: () => [{ name: 'runner', tags: {}, ids: ['id'] }] };
	const ledger: Partial<Ledger> = { mayRunOn: () => true };
	const needed = new NeededVotes({
		machine: { self, members: () => members },
		voter: voter as Voter,
		ledger: ledger as Ledger,
		quorumOf: () => 2,
	});
	expect(needed.runners(0)).toEqual(runners);
});
