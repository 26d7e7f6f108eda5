// A firewall that rejects all traffic between two groups resembles many crashes. Few members are declared dead, and all
// recover.
import { expect, it } from 'vitest';
import { refusingCut } from '../support/refusing-cut.ts';

const TWO_SECONDS_MS = 2_000;
/** Nodes that have not yet received each other's suspicions may exceed the cap by this much. */
const CAP_SLACK = 2;

it.each([
	[1, 4, 10],
	[2, 3, 10],
	[5, 5, 10],
	[10, 40, 2],
])(
	'a firewall that rejects for 2 s between %i and %i members causes a bounded number of deaths, and all recover',
	(one, other, seeds) => {
		const cap = Math.min(8, Math.floor((one + other) / 8));
		for (let seed = 1; seed <= seeds; seed++) {
			const { dead, returnedMs } = refusingCut({ seed, sides: [one, other], lastsMs: TWO_SECONDS_MS });
			expect(dead, `seed ${seed}`).toBeLessThanOrEqual(cap + CAP_SLACK);
			expect(returnedMs, `seed ${seed}`).toBeDefined();
		}
	},
);
