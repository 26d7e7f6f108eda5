// The first seeds of the registry search, and proof that it fails when a rule of the protocol is removed.

import { expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { testMutants } from './mutants.ts';
import { runRegistrySeed } from './registry-seed.ts';

/** Even seeds need the git history, so they run only in `npm run test:slow`. */
const SEEDS = casesOfSuite([3, 1, 2, 4, 5, 6, 7, 8, 9, 10]);

it.each(SEEDS)('seed %i breaks no invariant of registries', async (seed) => {
	await expect(runRegistrySeed(seed)).resolves.toBeUndefined();
});

testMutants({ file: 'registry-seed.ts', run: runRegistrySeed, seeds: 200, step: 2 }, [
	[
		'1: an exchange repairs both directions',
		'entries-converge|changes-precede-messages',
		1,
		["if (record.type !== 'decline' && record.read)", "if (record.type === 'open' && record.read)"],
	],
	['1: an exchange is retried', 'entries-converge', 1, ['.then(() => (queued = undefined))', '']],
	[
		'2: a new session gets a snapshot',
		'entries-converge',
		5,
		['if (session === this.served?.session) return;', 'if (this.served) return;'],
	],
	[
		'3: only the next change is applied',
		'copy-is-owners-state',
		13,
		['line.number !== ++this.#number', '!++this.#number'],
	],
	[
		'3: changes are queued at once',
		'changes-precede-messages',
		1,
		[
			"void send(readers, { type: 'change' }, [text]);",
			"queueMicrotask(() => send(readers, { type: 'change' }, [text]));",
		],
	],
	['4: a lost record is repaired', 'entries-converge|changes-precede-messages', 11, ['.get(name)?.dropped();', ';']],
	[
		'5: a death ends the copy',
		'entries-end-with-process',
		1,
		['registry.follow(member.name, !isLive(member));', 'isLive(member) && registry.follow(member.name);'],
	],
	[
		'5: a restart ends the copy',
		'entries-end-with-process|entries-converge',
		3,
		['(!isPeer || hasRestarted) &&', '!isPeer &&'],
	],
	['ready waits', 'ready-has-entries', 3, ['while (!isSynced() &&', 'while (false &&']],
]);
