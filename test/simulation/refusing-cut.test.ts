// Firewalls that refuse everything between two groups look like many dead processes: few members die of them, and all return (X18).
import { expect, it } from 'vitest';
import { refusingCut } from '../support/refusing-cut.ts';

const TWO_SECONDS_MS = 2_000;
/** Judges that have not heard of each other's verdicts yet may exceed the cap. */
const UNHEARD = 2;

it.each([
	[1, 4, 10],
	[2, 3, 10],
	[5, 5, 10],
	[10, 40, 2],
])(
	'%i | %i members, refused for two seconds: no more die than the cap and two, and all return',
	(one, other, seeds) => {
		const cap = Math.min(8, Math.floor((one + other) / 8));
		for (let seed = 1; seed <= seeds; seed++) {
			const { dead, returnedMs } = refusingCut({ seed, sides: [one, other], lastsMs: TWO_SECONDS_MS });
			expect(dead, `seed ${seed}`).toBeLessThanOrEqual(cap + UNHEARD);
			expect(returnedMs, `seed ${seed}`).toBeDefined();
		}
	},
);
