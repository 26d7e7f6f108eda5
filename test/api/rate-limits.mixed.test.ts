// The first seeds of the search for rate limits, proof that it fails without a rule, and the limit of keys.

import { expect, it } from 'vitest';
import { createCounters } from '../../src/rate-limit/index.ts';
import { COUNTER_LIMITS } from '../../src/rate-limit/limits.ts';
import { runCluster } from '../../src/testing/index.ts';
import { addToEach, countsOf, KEYS, MINUTE_MS, startCounters } from '../support/counters.ts';
import { casesOfSuite, IS_SLOW_SUITE, seedsOfSuite } from '../support/slow.ts';
import { testMutants } from './mutants.ts';
import { EVENT_NAMES, runRateLimitSeed } from './rate-limit-seed.ts';

/** Each event twice. */
const SEEDS = seedsOfSuite(2 * EVENT_NAMES.length, 1);
/** A host with six of eight busy processes fails soon after a scale-up. */
const LOST_HOST = 82_518_712;

it.each([...SEEDS, ...casesOfSuite([LOST_HOST], 0)])('seed %i breaks no invariant of rate limits', async (seed) => {
	await expect(runRateLimitSeed(seed)).resolves.toBeUndefined();
});

const INVARIANT = 'admissions-match-limit';

testMutants({ file: 'rate-limit-seed.ts', run: runRateLimitSeed, seeds: 100 }, [
	['2: two members hold each key', INVARIANT, 2, ['const HOLDERS = 2;', 'const HOLDERS = 1;']],
	['4: keys are copied after a change', INVARIANT, 0, ['this.#copiers.get(holder)?.copySlot(slot);', ';']],
	['5: the second holder is asked', INVARIANT, 3, ['#choose(holders, call)', '#choose(holders.slice(0, 1), call)']],
	['6: waits follow the recent delays', INVARIANT, 2, ['const WAIT_PER_DELAY = 8;', 'const WAIT_PER_DELAY = 0;']],
	['7: a second host has a copy', INVARIANT, 25, ['return needsSpare ?', 'return false ?']],
]);

if (IS_SLOW_SUITE) {
	it('counters forget the lowest counts of the largest name at the limit of keys, and warn', async () => {
		const warnings: string[] = [];
		await runCluster({ onWarning: ({ code }) => warnings.push(code) }, async (cluster) => {
			const [login] = await startCounters(cluster, ['a']);
			const api = createCounters(cluster.node('a'), 'api');
			await Promise.all([addToEach(login, 1), addToEach(api, 2)]);
			for (let i = 0; i < COUNTER_LIMITS.keys * 1.2; i++) await api.add(`flood:${i}`, 1, MINUTE_MS);
			const [ofLogin, ofApi] = cluster.node('a').status.rateLimits!;
			expect(ofLogin!.keys + ofApi!.keys).toBeLessThanOrEqual(COUNTER_LIMITS.keys);
			expect(ofApi!.keys + ofApi!.evicted).toBe(COUNTER_LIMITS.keys * 1.2 + KEYS.length);
			expect([await countsOf(login), await countsOf(api)]).toEqual([KEYS.map(() => 1), KEYS.map(() => 2)]);
		});
		expect(warnings).toEqual(['MESH_COUNTERS_FULL']);
	});

	it('counters copy whole slots to a holder that has missed more changes than are listed', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startCounters(cluster, ['a', 'b']);
			const keys = Array.from({ length: COUNTER_LIMITS.changedKeys + 5_000 }, (_, i) => `user:${i}`);
			cluster.pause('b');
			await cluster.until(() => cluster.node('a').member('b')?.state === 'suspect');
			await addToEach(a, 1, keys);
			cluster.resume('b');
			await cluster.sleep(2_000);
			cluster.kill('a');
			expect(new Set(await countsOf(b, keys))).toEqual(new Set([1]));
		}));
}
