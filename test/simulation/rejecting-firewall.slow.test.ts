// A firewall that rejects all traffic between two groups resembles many crashes, except that the watches stay open.
import { expect, it } from 'vitest';
import { refusingCut } from '../support/refusing-cut.ts';

it.each([
	[1, 4, 10],
	[2, 3, 10],
	[5, 5, 10],
	[10, 40, 2],
])('a firewall that rejects for 2 s between %i and %i members causes no death', (one, other, seeds) => {
	for (let seed = 1; seed <= seeds; seed++) {
		const outcome = refusingCut({ seed, sides: [one, other], lastsMs: 2_000 });
		expect(outcome, `seed ${seed}`).toEqual({ dead: 0, returnedMs: expect.any(Number) });
	}
});
