// The first seeds of the search for `missed`, and proof that it fails without a rule.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { runMissedSeed, runOneWaySeed } from './missed-seed.ts';
import { testMutants } from './mutants.ts';

it.each([...seedsOfSuite(40, 2), 47_672_085, 47_672_318])('seed %i loses no message silently', async (seed) => {
	await expect(runMissedSeed(seed)).resolves.toBeUndefined();
});

it.each([...seedsOfSuite(16, 1), 88])('seed %i reports a leave during a one-way cut', async (seed) => {
	await expect(runOneWaySeed(seed)).resolves.toBeUndefined();
});

const INVARIANT = 'missed-is-reported';

testMutants({ file: 'missed-seed.ts', run: runMissedSeed, seeds: 300 }, [
	['a leave reports its queued messages', INVARIANT, 7, ['if (hasTimedOut) await this.#reportQueued();', '']],
	['members pass on the reports of one that leaves', INVARIANT, 7, ['this.#reports.addForOthers(name);', ';']],
	[
		'a leaving node passes on its updates',
		INVARIANT,
		47_672_318,
		['context.timers.set(Timer.gossip, context.now);', ';'],
	],
]);

testMutants({ file: 'missed-seed.ts', run: runOneWaySeed, seeds: 100 }, [
	['a leave during a one-way cut is reported', INVARIANT, 1, ['this.#mayBeOneWay ||= this.#isCutOff;', '']],
	['a node reports the end of its partition', INVARIANT, 3, ['this.#isCutOff && score < this.#health', 'false']],
	['a return reports the members that have left', INVARIANT, 16, ['hasLeft && this.#isCutOff;', 'false;']],
	['the leave of a suspect is reported', INVARIANT, 88, ["from === 'suspect' && this.#health > 0", 'false']],
]);
