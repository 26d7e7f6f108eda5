// The doctor reports cut paths, and always tests them.

import { expect, it } from 'vitest';
import { testMember, testSource } from '../../../test/support/status-source.ts';
import { checkMessages } from './checks/service.ts';
import type { DoctorContext } from './context.ts';
import { chooseTargets } from './targets.ts';

const source = testSource([
	...Array.from({ length: 40 }, (_, i) => testMember(`n${i}`)),
	testMember('x', { cutPath: { helper: 'n1' } }),
	testMember('y', { cutPath: { helper: undefined } }),
]);

it('fails for a cut path without a detour, and counts the other cut paths', () => {
	expect(checkMessages({ source } as unknown as DoctorContext)).toMatchObject({
		result: 'fail',
		text: 'the path to y is cut: there is no detour, so messages fail; 1 other path is cut too',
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
