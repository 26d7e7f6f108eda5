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
/** About 65 MB a second in all. With a process for each sender, they starve each other on two cores, and are suspected. */
const many = { senders: 20, sendersPerProcess: 5, intervalMs: 1_000 };

describe('soak: a minute of flooding', { timeout }, () => {
	it('a paused member', () => floodPausedMember({ ms }));
	it('three hung topics, beside a fourth that loses nothing', () => floodHungTopics({ ms }));
	it('a fast receiver, by 20 senders', () => floodOneReceiver({ ms, ...many, subscriberMs: 0 }));
	// On two cores, this receiver can miss a probe with the default timeouts in the first seconds of the flood.
	it('a slow receiver, by 20 senders', () =>
		floodOneReceiver({ ms, ...many, subscriberMs: 50, options: PATIENT_PROBES }));
});

describeInNamespaces('soak: a minute of flooding', () => {
	it('a slow link that a job needs for its quorum', { timeout }, () => floodSlowLink({ ms }));
});
