// The first seeds of the heavy search, and proof that the invariants of messages fail when a mechanism is removed.

import { expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { checkEdits, type Edit, importEdited } from '../support/without.ts';
import { runHeavySeed } from './heavy-seed.ts';
import * as loads from './loads.ts';

/** Each load once, a sender that awaits, and a restart that the new process reveals. */
const SEEDS = casesOfSuite([7, 1, 2, 3, 4, 5, 6, 8, 9, 10, 39, 98, 102]);
const MUTANT_SEEDS_MAX = 100;
const LOAD_COUNT = Object.keys(loads).length;

/** Each search runs only the seeds that begin with the same load as its first. */
const MUTANTS: readonly [rule: string, invariant: string, firstSeed: number, ...edits: Edit[]][] = [
	[
		'senders report what they have dropped',
		'missed-is-reported',
		7,
		{ find: 'this.#reports.addMessages(to, 1, topic, reason);', replace: ';' },
	],
	[
		'job messages travel apart',
		'traffic-keeps-jobs',
		10,
		{ find: '[Kind.job]: { ...INTERNAL, isControl: true },', replace: '[Kind.job]: INTERNAL,' },
	],
	[
		'a request is withdrawn when its caller gives up',
		'expired-request-is-not-run',
		2,
		{ find: 'message.cancel();', replace: ';' },
	],
	[
		'messages wait only briefly while they delay another topic',
		'topics-are-isolated',
		3,
		{ find: 'const PATIENCE_MS = 1_000;', replace: 'const PATIENCE_MS = 10_000;' },
	],
	[
		'a reply that does not fit in its queue is reported',
		'request-fails-promptly',
		5,
		{ find: 'queueBytes: replyBytes,', replace: 'queueBytes: 1_000_000,' },
		{ find: 'else this.#reports.addReply(to, id);', replace: '' },
	],
	[
		'only the longest queues reject at the total limit',
		'members-are-isolated',
		33,
		{ find: 'this.#longest().outgoing.bytes / 2', replace: '-1' },
	],
];

it.each(SEEDS)('heavy seed %i breaks no invariant of the API', async (seed) => {
	await expect(runHeavySeed(seed)).resolves.toBeUndefined();
});

it('the source has the text of each mutant', () => {
	expect(() => checkEdits(MUTANTS.map(([, , , ...edits]) => edits))).not.toThrow();
});

it.each(casesOfSuite(MUTANTS, 0))(
	'without the rule that %s, the heavy search breaks %s',
	async (_, invariant, firstSeed, ...edits) => {
		const mutant = await importEdited<{ runHeavySeed: typeof runHeavySeed }>('../test/api/heavy-seed.ts', edits);
		const search = async (): Promise<void> => {
			for (let seed = firstSeed; seed < firstSeed + MUTANT_SEEDS_MAX; seed += LOAD_COUNT)
				await mutant.runHeavySeed(seed);
		};
		await expect(search()).rejects.toThrow(`[${invariant}]`);
	},
);
