// Simulates a short partition whose firewall refuses TCP. Target: few false deaths, and all members recover.

import { parseArgs } from 'node:util';
import { refusingCut } from '../test/support/refusing-cut.ts';
import { Report, spread } from './support/report.ts';

const { values } = parseArgs({
	options: {
		splits: { type: 'string', default: '1|4,2|3,5|5,50|50,10|90' },
		seconds: { type: 'string', default: '2' },
		seeds: { type: 'string', default: '20' },
		from: { type: 'string', default: '1' },
		json: { type: 'boolean', default: false },
	},
});
const [seconds, seeds, from] = [values.seconds, values.seeds, values.from].map(Number) as [number, number, number];

const report = new Report(
	`Firewalls between two groups refuse TCP and drop UDP for ${seconds} s. Target: at most min(8, members / 8) + 2 members are declared dead, and all return.`,
	values.json,
);
for (const split of values.splits.split(',')) {
	const sides = split.split('|').map(Number);
	if (sides.length !== 2 || sides.some((size) => !(size > 0)))
		throw new RangeError(`--splits: ${split} is not two sizes such as 2|3`);
	const nodes = sides[0]! + sides[1]!;
	const outcomes = Array.from({ length: seeds }, (_, i) => {
		report.progress(`${split}: seed ${from + i}`);
		return refusingCut({ seed: from + i, sides: [sides[0]!, sides[1]!], lastsMs: seconds * 1_000 });
	});
	const dead = spread(outcomes.map((outcome) => outcome.dead));
	const returned = outcomes.flatMap(({ returnedMs }) => returnedMs ?? []);
	report.add({
		split,
		seeds,
		'declared dead, median': dead.median,
		most: dead.max,
		allowed: Math.min(8, Math.floor(nodes / 8)) + 2,
		'all returned': `${returned.length} of ${seeds}`,
		'after ms, worst': Math.round(Math.max(...returned)),
	});
}
report.print();
