// The doctor reports cut paths, and always tests them.

import { expect, it } from 'vitest';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { asOption, conditionsOf } from '../../status/index.ts';
import { checkMessages } from './checks/service.ts';
import { withConditions } from './conditions.ts';
import type { DoctorContext } from './context.ts';
import { checkReport } from './report.ts';
import { chooseTargets } from './targets.ts';

const source = testSource([
	...Array.from({ length: 40 }, (_, i) => testMember(`n${i}`)),
	testMember('x', { cutPath: { helper: 'n1' } }),
	testMember('y', { cutPath: { helper: undefined } }),
]);
const messages = { members: [] };

it('fails for a cut path without a detour, and counts the other cut paths', () => {
	const measured = checkMessages({ source: { ...source, messages } } as unknown as DoctorContext);
	expect(
		checkReport('messages', withConditions('messages', measured, conditionsOf(source, source.members)), asOption),
	).toMatchObject({
		result: 'fail',
		text: '2 paths are cut: y does not answer this node directly; there is no detour, so messages fail',
		data: {
			cutPaths: [
				{ name: 'x', helper: 'n1' },
				{ name: 'y', helper: null },
			],
		},
	});
});

it('pings the members behind cut paths before a sample of the others', () => {
	const names = chooseTargets(source, [], undefined).map(({ name }) => name);
	expect(names.slice(0, 2)).toEqual(['x', 'y']);
	expect(new Set(names).size).toBe(5);
});
