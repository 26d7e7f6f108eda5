// A minute of each flood, with heaps of 256 MB: no process ends, and no healthy one is suspected.

import { describe, it } from 'vitest';
import { describeInNamespaces } from '../netns/support/describe.ts';
import {
	floodHungTopics,
	floodOneReceiver,
	floodPausedMember,
	floodSlowLink,
	PATIENT_PROBES,
} from '../support/floods/scenarios.ts';

const ms = 60_000;
const timeout = 5 * ms;
/** About 65 MB a second in all. On two cores, even five processes can miss a probe with the default timeouts. */
const many = { senders: 20, sendersPerProcess: 5, intervalMs: 1_000, options: PATIENT_PROBES };

describe('soak: a minute of flooding', { timeout }, () => {
	it('a paused member', () => floodPausedMember({ ms }));
	it('three hung topics, beside a fourth that loses nothing', () => floodHungTopics({ ms }));
	it('a fast receiver, by 20 senders', () => floodOneReceiver({ ms, ...many, subscriberMs: 0 }));
	it('a slow receiver, by 20 senders', () => floodOneReceiver({ ms, ...many, subscriberMs: 50 }));
});

describeInNamespaces('soak: a minute of flooding', () => {
	it('a slow link that a job needs for its quorum', { timeout }, () => floodSlowLink({ ms }));
});
