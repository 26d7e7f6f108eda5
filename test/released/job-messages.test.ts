// All members get the same job messages, so each release must read what it knows of them, and ignore the rest.

import { describe, expect, it } from 'vitest';
import { type decodeJobMessage, encodeJobMessage, type JobMessage, jobId } from '../../src/mesh/jobs/protocol.ts';
import { releasedModules } from '../api/released-node.ts';
import { RELEASE_0_2_0, RELEASE_0_3_0, RELEASES_WITH_CHANNELS, type Release } from './releases.ts';

const ID = jobId({}, 'report');
const HEAD = { group: { role: 'worker' }, round: 7, ids: [ID] };
const FAILURE = { since: 1, member: 'a', error: 'no database' };

/** Each message has all fields of its type. Releases in `unknownTo` lack the type. */
const CASES: readonly { readonly message: JobMessage; readonly unknownTo: readonly Release[] }[] = [
	{ message: { ...HEAD, type: 'claim', running: 1 }, unknownTo: [] },
	{ message: { ...HEAD, type: 'missing', idle: [ID], failures: [[ID, FAILURE]] }, unknownTo: [] },
	{ message: { ...HEAD, type: 'removed' }, unknownTo: [RELEASE_0_2_0] },
	{ message: { ...HEAD, type: 'failed', failures: [[ID, FAILURE]] }, unknownTo: [RELEASE_0_2_0, RELEASE_0_3_0] },
	{
		message: {
			...HEAD,
			type: 'sync',
			rows: [{ since: 1, last: 5 }],
			notes: [
				{
					isAbsent: true,
					plan: { after: 5, dueAt: 10, registeredAt: 1 },
					runs: [{ dueAt: 5, runner: 'a', outcome: 'unknown' }],
					result: { dueAt: 4, failure: FAILURE },
					lost: 5,
				},
			],
		},
		unknownTo: [RELEASE_0_2_0],
	},
];

describe.each(RELEASES_WITH_CHANNELS)('release $version', (release) => {
	it.each(CASES)(
		'reads $message.type if it knows the type, and otherwise ignores it',
		async ({ message, unknownTo }) => {
			const released = await releasedModules<{ decodeJobMessage: typeof decodeJobMessage }>(release, [
				'mesh/jobs/protocol.ts',
			]);
			const expected = unknownTo.includes(release)
				? undefined
				: expect.objectContaining({ ...HEAD, type: message.type });
			expect(released.decodeJobMessage(encodeJobMessage(message))).toEqual(expected);
		},
	);
});
