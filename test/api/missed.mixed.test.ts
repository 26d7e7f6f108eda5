// The first seeds of the search for `missed`, and proof that it fails without a rule.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runMissedSeed } from './missed-seed.ts';
import { testMutants } from './mutants.ts';

it.each([...seedsOfSuite(40, 2), 47_672_085, 47_672_318])('seed %i loses no message silently', async (seed) => {
	await expect(runMissedSeed(seed)).resolves.toBeUndefined();
});

const INVARIANT = 'missed-is-reported';

testMutants({ file: 'missed-seed.ts', run: runMissedSeed, seeds: 300 }, [
	['a leave reports its queued messages', INVARIANT, 7, ['if (hasTimedOut) await this.#reportQueued();', '']],
	['members pass on the reports of one that leaves', INVARIANT, 7, ['this.#reports.addForOthers(name);', ';']],
	['a node reports the end of its partition', INVARIANT, 1294, ['this.#isCutOff && score < this.#health', 'false']],
	[
		'a leaving node passes on its updates',
		INVARIANT,
		47_672_318,
		['context.timers.set(Timer.gossip, context.now);', ';'],
	],
]);
