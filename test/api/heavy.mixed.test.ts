// The first seeds of the heavy search, and proof that the invariants of messages fail when a mechanism is removed.

import { expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { runHeavySeed } from './heavy-seed.ts';
import * as loads from './loads.ts';
import { testMutants } from './mutants.ts';

/** Each load once, a sender that awaits, and a restart that the new process reveals. */
const SEEDS = casesOfSuite([7, 1, 2, 3, 4, 5, 6, 8, 9, 10, 39, 98, 102]);

it.each(SEEDS)('heavy seed %i breaks no invariant of the API', async (seed) => {
	await expect(runHeavySeed(seed)).resolves.toBeUndefined();
});

// Each search runs only the seeds that begin with the same load as its first.
testMutants({ file: 'heavy-seed.ts', run: runHeavySeed, seeds: 10, step: Object.keys(loads).length }, [
	[
		'senders report what they have dropped',
		'missed-is-reported',
		7,
		['this.#reports.addMessages(to, 1, topic, reason);', ';'],
	],
	[
		'job messages travel apart',
		'traffic-keeps-jobs',
		20,
		['[Kind.job]: { ...INTERNAL, isControl: true },', '[Kind.job]: INTERNAL,'],
	],
	[
		'an expired request is withdrawn or refused',
		'expired-request-is-not-run',
		2,
		['message.cancel();', ';'],
		['timing && overload.refuses(timing, calls.count)', 'false'],
	],
	[
		'messages wait only briefly while they delay another topic',
		'topics-are-isolated',
		3,
		['const PATIENCE_MS = 1_000;', 'const PATIENCE_MS = 10_000;'],
	],
	[
		'a reply that does not fit in its queue is reported',
		'request-fails-promptly',
		5,
		['queueBytes: replyBytes,', 'queueBytes: 1_000_000,'],
		['else this.#reports.addReply(to, id);', ''],
	],
	[
		'only the longest queues reject at the total limit',
		'members-are-isolated',
		33,
		['this.#longest().outgoing.bytes / 2', '-1'],
	],
]);
