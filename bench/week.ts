// Simulates the ordinary events of a week on whole nodes: the time to settle, and the packets at the busiest node.

import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import type { Plan } from '../test/support/week/deployment.ts';
import { EVENTS, type Outcome, runEvents, VARIANTS } from '../test/support/week/events.ts';
import { ask, role, sendToParent } from './support/fork.ts';
import { Report } from './support/report.ts';

/** The work of these events grows with the square of the size. These sizes keep a run within about five minutes. */
const LARGEST: Readonly<Record<string, number>> = {
	rollout: 400,
	halving: 700,
	'healed partition': 700,
	'restart of all': 900,
};
/** These change at most one member, so they share a cluster. Forming it takes longer than they do. */
const SMALL_EVENTS = ['rest', 'join', 'long pause', 'restarted seed', 'graceful stop', 'crash', 'lost host'];

interface Run {
	readonly events: readonly string[];
	readonly plan: Plan;
}

/** Returns the outcomes by variant. Each run has a process of its own, and up to two run at once. */
async function runVariants(events: readonly string[], size: number): Promise<Map<string, Outcome[]>> {
	const queue = Object.entries(VARIANTS);
	const outcomes = new Map<string, Outcome[]>(queue.map(([name]) => [name, []]));
	async function work(): Promise<void> {
		for (let next = queue.shift(); next; next = queue.shift()) {
			const [name, variant] = next;
			outcomes.set(name, await ask<Outcome[]>({ events, plan: { size, ...variant } } satisfies Run));
		}
	}
	await Promise.all(Array.from({ length: Math.min(2, availableParallelism()) }, work));
	return outcomes;
}

function cellOf({ settleMs, peakPackets }: Outcome): string {
	return `${(settleMs / 1_000).toFixed(1)} s, ${peakPackets.toLocaleString('en')}`;
}

async function main(): Promise<void> {
	const { values } = parseArgs({
		options: {
			members: { type: 'string', default: '100' },
			only: { type: 'string', default: '' },
			json: { type: 'boolean', default: false },
		},
	});
	// A thousand whole nodes need more than the default heap.
	process.execArgv.push('--max-old-space-size=10000', '--max-semi-space-size=64');
	const report = new Report(
		'Each cell has the time until all views and rings agree, and the most packets that arrive at one node in a second. One run each.',
		values.json,
	);
	const large = Object.keys(EVENTS).filter((event) => !SMALL_EVENTS.includes(event));
	for (const group of [SMALL_EVENTS, ...large.map((event) => [event])]) {
		const events = group.filter((event) => new RegExp(values.only).test(event));
		if (events.length === 0) continue;
		const members = Math.min(Number(values.members), LARGEST[events[0]!] ?? Number.POSITIVE_INFINITY);
		report.progress(`${events.join(', ')} among ${members}`);
		const runs = [...(await runVariants(events, members))];
		for (const [i, event] of events.entries()) {
			const cells = Object.fromEntries(runs.map(([variant, outcomes]) => [variant, cellOf(outcomes[i]!)]));
			const deaths = runs.flatMap(([, outcomes]) => outcomes[i]!.falselyDead).length;
			report.add({ event, members, ...cells, 'false deaths': deaths });
		}
	}
	report.print();
}

const run = role<Run>();
if (run) sendToParent(await runEvents(run.events, run.plan));
else await main();
