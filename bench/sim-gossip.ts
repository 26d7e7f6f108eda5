// Simulates rising rates of tag changes, and measures how long a change takes to reach all views.

import { parseArgs } from 'node:util';
import { changeTags, type Dissemination, type TagChanges } from '../test/support/tag-changes.ts';
import { buildBaseline } from './support/baseline.ts';
import { ask, role, sendToParent } from './support/fork.ts';
import { Report, round } from './support/report.ts';

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			members: { type: 'string', default: '100' },
			/** Changes per second. The first two are compared. */
			rates: { type: 'string', default: '30,60,120' },
			seconds: { type: 'string', default: '10' },
			against: { type: 'string' },
			json: { type: 'boolean', default: false },
		},
	});
	const [members, seconds] = [Number(values.members), Number(values.seconds)];
	const report = new Report(
		`${members} simulated members change a tag in turn for ${seconds} s: time until a change is in all views, and what the busiest member sends.`,
		values.json,
	);
	const baseline = values.against && (await buildBaseline('bench/sim-gossip.ts', values.against));
	const rates = values.rates.split(',').map(Number);
	const medians: number[] = [];
	for (const rate of rates) {
		report.progress(`${rate} changes a second`);
		const given = { members, rate, seconds };
		const { p50Ms, p90Ms, gossipPacketsPerS, bytesPerS } = changeTags(given);
		medians.push(p50Ms);
		report.add({
			'changes/s': rate,
			'p50 ms': round(p50Ms),
			'p90 ms': round(p90Ms),
			'gossip packets/s': round(gossipPacketsPerS),
			'kB/s': round(bytesPerS / 1_000),
		});
		if (baseline) report.against(`${rate} changes/s: p50 ms`, p50Ms, (await ask<Dissemination>(given, baseline)).p50Ms);
	}
	if (rates.length > 1) {
		const ratio = medians[1]! / medians[0]!;
		report.note(`time with ${rates[1]} changes a second / time with ${rates[0]}`, round(ratio));
	}
	report.print();
}

const given = role<TagChanges>();
if (given === undefined) await runBench();
else sendToParent(changeTags(given));
