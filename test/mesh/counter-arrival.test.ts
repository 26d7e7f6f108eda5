// A new member counts keys only when it has received them all, however long that takes.

import { expect, it } from 'vitest';
import { createCounters } from '../../src/rate-limit/index.ts';
import { COUNTER_LIMITS } from '../../src/rate-limit/limits.ts';
import { checkTopic } from '../../src/rate-limit/protocol.ts';
import { runCluster } from '../../src/testing/index.ts';
import { addToEach, startCounters } from '../support/counters.ts';

/** Each batch takes one round trip, so the copy takes two seconds. */
const KEYS = Array.from({ length: 12 * COUNTER_LIMITS.batch }, (_, i) => `user:${i}`);

it('a new member does not count while keys still arrive', () =>
	runCluster({ network: { delayMs: 80 } }, async (cluster) => {
		const [counters] = await startCounters(cluster, ['a']);
		await addToEach(counters, 1, KEYS);
		const b = await cluster.start({ name: 'b', ackTimeoutMs: 300, protocolPeriodMs: 1_000 });
		createCounters(b, 'login');
		const roster = b.registry(checkTopic('login'));
		await cluster.until(() => roster.members('counts').includes('b'));
		expect(b.status.rateLimits![0]!.keys).toBe(KEYS.length);
	}));
