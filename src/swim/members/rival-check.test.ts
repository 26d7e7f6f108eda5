// When a node stops taking its name back from a rival that does not answer.

import { expect, it } from 'vitest';
import { recordOf, TestView } from '../../../test/support/machine-context.ts';
import type { IdentityFields } from '../state/identity.ts';
import { RivalCheck, type RivalState } from './rival-check.ts';

it.each<[string, RivalState, number, (round: number) => Partial<IdentityFields>]>([
	['one process', 'running', 2_000, () => ({ processId: 7 })],
	['one process whose id is sometimes missing', 'running', 2_000, (round) => ({ processId: round % 2 || undefined })],
	['one process, ten minutes apart', 'gone', 600_000, () => ({ processId: 7 })],
	['different processes at one address', 'gone', 2_000, (round) => ({ processId: 1 + round })],
	['different addresses', 'gone', 2_000, (round) => ({ port: 8_000 + round, processId: undefined })],
])('after three takeovers from %s, a silent rival counts as %s', (_, expected, apartMs, fieldsOf) => {
	const { context } = new TestView(3);
	const states: RivalState[] = [];
	const check = new RivalCheck(context, (_rival, _incarnation, state) => states.push(state));
	for (let round = 0; round < 4; round++) {
		context.now += apartMs;
		check.start(context.identities.identity({ ...recordOf(0), port: 9_000, ...fieldsOf(round) }), 10 + round);
		while (check.isPending) check.tick();
	}
	expect(states).toEqual(['gone', 'gone', 'gone', expected]);
});
