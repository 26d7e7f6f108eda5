// A minute of each flood, with the default timeouts and heaps of 256 MB: no process ends, and no healthy one is suspected.

import { describe, it } from 'vitest';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { floodHungTopics, floodOneReceiver, floodPausedMember, floodSlowLink } from '../support/floods/scenarios.ts';

const ms = 60_000;
const timeout = 5 * ms;
/** About 65 MB a second in all. With a process for each sender, they starve each other on two cores, and are suspected. */
const many = { senders: 20, sendersPerProcess: 5, intervalMs: 1_000 };

describe('soak: a minute of flooding', { timeout }, () => {
	it('a paused member', () => floodPausedMember({ ms }));
	it('three hung topics, beside a fourth that loses nothing', () => floodHungTopics({ ms }));
	it('a fast receiver, by 20 senders', () => floodOneReceiver({ ms, ...many, subscriberMs: 0 }));
	it('a slow receiver, by 20 senders', () => floodOneReceiver({ ms, ...many, subscriberMs: 50 }));
});

describeInNamespaces('soak: a minute of flooding', () => {
	it('a slow link that a job needs for its quorum', { timeout }, () => floodSlowLink({ ms }));
});
