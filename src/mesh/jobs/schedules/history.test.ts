// Which record of a due time the history keeps if one of them is an unstarted run.

import { expect, it } from 'vitest';
import type { Run } from '../notes.ts';
import { History } from './history.ts';

const ABORTED: Run = { dueAt: 2_000, runner: 'b', outcome: 'aborted' };
const UNSTARTED: Run = { ...ABORTED, unstarted: 1_000 };

function merged(...runs: Run[]): readonly Run[] {
	const history = new History();
	for (const run of runs) history.add(run);
	return history.runs;
}

it.each<[string, Run]>([
	['its announcement', { ...ABORTED, outcome: 'unknown', isActive: true }],
	['its copy from an older member', ABORTED],
])('an unstarted run replaces %s, in any order', (_, other) => {
	expect([merged(UNSTARTED, other), merged(other, UNSTARTED)]).toEqual([[UNSTARTED], [UNSTARTED]]);
});

it.each(['completed', 'failed', 'aborted'] as const)(
	'a call with the outcome %s replaces an unstarted run',
	(outcome) => {
		const other: Run = { dueAt: 2_000, runner: 'a', outcome, durationMs: 0 };
		expect([merged(UNSTARTED, other), merged(other, UNSTARTED)]).toEqual([[other], [other]]);
	},
);
