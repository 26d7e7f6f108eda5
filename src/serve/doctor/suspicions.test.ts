// Which events count as suspicions, and which members account for them.

import { expect, it } from 'vitest';
import type { MeshEvent, Why } from '../../swim/index.ts';
import { fewInvolved, type Suspicion, suspicionsIn } from './suspicions.ts';

it('counts a refutation only together with its suspicion', () => {
	const change = (name: string, to: 'suspect' | 'alive' | 'dead', why: Partial<Why> = { code: 'heard' }): MeshEvent =>
		({ type: 'state', member: { name }, to, why }) as MeshEvent;
	const histories = [
		[change('suspected earlier', 'alive')],
		[change('silent', 'suspect', { code: 'probe-failed', silent: true }), change('silent', 'alive')],
		[
			change('restarted', 'suspect', { code: 'probe-failed' }),
			change('restarted', 'dead'),
			change('restarted', 'alive'),
		],
		[change('slow', 'suspect', { code: 'heard', by: 'b' }), change('slow', 'alive')],
	];
	expect(suspicionsIn(histories.flat(), 'a')).toEqual([
		{ suspect: 'restarted', accuser: 'a', isRefuted: false },
		{ suspect: 'slow', accuser: 'b', isRefuted: true },
	]);
});

/** `ax` is a suspicion of `x` by `a`. */
const parse = (pair: string): Suspicion => ({ accuser: pair.charAt(0), suspect: pair.charAt(1), isRefuted: true });

it.each([
	['one suspect', 'ax bx cx', 6, ['x']],
	['the suspect, and not its only accuser', 'ax ax ax', 2, ['x']],
	['a member that also accuses the others', 'xa xb xc xd ax', 6, ['x']],
	['one suspect, despite two unrelated suspicions', 'ax bx cx dx ab cd', 6, ['x']],
	['both of two suspects', 'ax bx cy dy', 6, ['x', 'y']],
	['nobody if it takes half of the cluster', 'ax bx cx ay by cy az bz cz', 6, []],
	['nobody if all suspect each other', 'ab ac ad ba bc bd ca cb cd da db dc', 4, []],
])('finds %s', (_, pairs, clusterSize, names) => {
	expect(fewInvolved(pairs.split(' ').map(parse), clusterSize)).toEqual(names);
});

it.each([
	[32, 32],
	[33, 0],
	[3_000, 0],
])('of %i suspects in a cluster of 10,000, names %i', (count, named) => {
	const suspicions = Array.from({ length: 3 * count }, (_, i) => ({
		suspect: `suspect-${i % count}`,
		accuser: `accuser-${i}`,
		isRefuted: true,
	}));
	expect(fewInvolved(suspicions, 10_000)).toHaveLength(named);
});
