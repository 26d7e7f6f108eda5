// Simulates false deaths with `deadOnRefusal`. Target: none under mild faults, at most 15 % more under severe ones.

import { parseArgs } from 'node:util';
import { hunt, reproduction, WEATHER_CLASSES, type WeatherClass } from '../src/sim/index.ts';
import { Report, round } from './support/report.ts';
import { RULES, type Rules } from './support/rules.ts';

/** Totals of all runs in one fault class. */
interface Counts {
	runs: number;
	readonly falseDeaths: Record<Rules, number>;
}

const { values } = parseArgs({
	options: {
		from: { type: 'string', default: '1' },
		runs: { type: 'string', default: '300' },
		seconds: { type: 'string', default: '15' },
		/** Wall-clock limit, after which no further seed is started. */
		minutes: { type: 'string', default: 'Infinity' },
		json: { type: 'boolean', default: false },
	},
});
const [from, runs, seconds, minutes] = [values.from, values.runs, values.seconds, values.minutes].map(Number) as [
	number,
	number,
	number,
	number,
];

const report = new Report(
	`Seeds from ${from} on, ${seconds} s of random faults each, with and without deadOnRefusal.`,
	values.json,
);
const began = performance.now();
const counts = new Map<WeatherClass, Counts>();
const broken: Record<Rules, number> = { without: 0, with: 0 };

/** Runs one seed with both settings, so that the totals are comparable whenever the benchmark stops. */
function compare(seed: number): void {
	for (const rules of ['without', 'with'] as const) {
		const run = { seed, durationMs: seconds * 1_000 };
		const { classes, failures } = hunt({ ...run, runs: 1, host: RULES[rules], shrink: false });
		for (const name of WEATHER_CLASSES) {
			if (classes[name].runs === 0) continue;
			const count = counts.get(name) ?? { runs: 0, falseDeaths: { without: 0, with: 0 } };
			counts.set(name, count);
			if (rules === 'with') count.runs++;
			count.falseDeaths[rules] += classes[name].falseDeaths;
		}
		broken[rules] += failures.length;
		for (const failure of failures)
			console.error(`${rules} refusals: ${failure.report.violations[0]!.text}\n  ${reproduction(run)}`);
	}
}

let seed = from;
for (; seed < from + runs && performance.now() - began < minutes * 60_000; seed++) {
	report.progress(`${seed - from} of ${runs} seeds`);
	compare(seed);
}
for (const name of WEATHER_CLASSES) {
	const { runs: done, falseDeaths } = counts.get(name) ?? { runs: 0, falseDeaths: { without: 0, with: 0 } };
	report.add({
		weather: name,
		seeds: done,
		'false deaths without': falseDeaths.without,
		'with refusals': falseDeaths.with,
		ratio: falseDeaths.without > 0 ? round(falseDeaths.with / falseDeaths.without) : '',
	});
}
report.note('last seed', seed - 1);
report.note('runs that broke an invariant', `${broken.without} without, ${broken.with} with`);
report.print();
