// The verdicts on a member's view, from unequal digests and the state transfers that follow them.

import { expect, it } from 'vitest';
import { testContext } from '../../../test/support/machine-context.ts';
import { MemberDiff } from './member-diff.ts';
import { type Repairer, ViewComparison } from './view-comparison.ts';

/** The members, by slot, that the peer lacks and that only it has. */
interface Transfer {
	readonly lacks?: readonly number[];
	readonly adds?: readonly number[];
	readonly fails?: true;
}

function verdictsAfter(transfers: readonly Transfer[], tagsChangedAt = 0): boolean[] {
	const verdicts: boolean[] = [];
	const context = testContext(4, { onDigest: (_name, _digest, agrees) => verdicts.push(agrees) });
	context.outbox.tagsChangedAt = tagsChangedAt;
	const pending = [...transfers];
	const repair: Repairer['repair'] = (_, done) => {
		const { lacks = [], adds = [], fails } = pending.shift()!;
		const diff = new MemberDiff(context);
		for (const member of adds) diff.onlyTheirs.add(member);
		if (!fails) diff.complete(lacks);
		done(diff, true);
	};
	const comparison = new ViewComparison(context, { mayRepair: true, repair });
	const view = { name: 'n1', from: context.table.identity(1).address, digest: { a: 1, b: 1 } };
	for (const _ of transfers) comparison.compare(view, () => undefined);
	return verdicts;
}

it.each<[string, boolean[], Transfer[]]>([
	['finds the same members', [true], [{}]],
	['fails', [false], [{ fails: true }]],
	['brings a member', [], [{ adds: [7] }]],
	['lacks this node', [], [{ lacks: [0] }]],
	['lacks another member each time, as after lost pages', [true, true], [{ lacks: [2] }, { lacks: [3] }]],
	['lacks the same member twice', [true, false], [{ lacks: [2] }, { lacks: [2, 3] }]],
	['brings the same member twice, and then none', [false, true], [{ adds: [7] }, { adds: [7] }, {}]],
])('while tags change, a transfer that %s gives the verdicts %j', (_, expected, transfers) => {
	expect(verdictsAfter(transfers)).toEqual(expected);
});

it('a minute after the last tag change, an unequal digest is a difference again', () => {
	expect(verdictsAfter([{}], -60_000)).toEqual([false]);
});
