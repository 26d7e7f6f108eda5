// The first seeds of the search for `setTags`, and proof that it fails without a rule.

import { expect, it } from 'vitest';
import { seedsOfSuite } from '../support/slow.ts';
import { testMutants } from './mutants.ts';
import { runSetTagsSeed } from './set-tags-seed.ts';

it.each(seedsOfSuite(12, 2))('seed %i delivers the tags of lone and leaving nodes', async (seed) => {
	await expect(runSetTagsSeed(seed)).resolves.toBeUndefined();
});

testMutants({ file: 'set-tags-seed.ts', run: runSetTagsSeed, seeds: 30 }, [
	[
		'a change that is held back leaves no older record queued',
		'first-event-has-current-tags',
		1,
		['if (this.#isHeldBack) outbox.queue.forget(self);', 'if (this.#isHeldBack) void outbox;'],
	],
	[
		'setTags works until the leave is announced',
		'last-tags-arrive',
		1,
		['const isLeaving = this.#isLeaving;', 'const isLeaving = this.#isLeaving; if (isLeaving) return;'],
	],
	['a leave carries the last tags', 'last-tags-arrive', 1, ['this.#hasChanged = true;', '']],
	[
		'gossip about a leave does not overtake the last tags',
		'last-tags-arrive',
		67_143_488,
		['if (broadcast.dueAt > now) continue;', ''],
	],
]);
