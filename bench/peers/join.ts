// Compares the time until all views are complete when all nodes start at once with one seed.

import { type Bench, inTurns } from './bench.ts';
import { Comparison } from './comparison.ts';

export async function join({ report, sides, quick, nodes, runs }: Bench): Promise<void> {
	const beside = new Comparison(report, 'join', sides);
	for (const size of nodes ?? (quick ? [100] : [100, 200, 300])) {
		const times = runs ?? (quick ? 3 : 10);
		const took = await inTurns(sides, times, `join, ${size} nodes`, (contender) =>
			contender.ask('start', { nodes: size, gapMs: 0, streams: true }),
		);
		beside.addWithTails(size, took, { 'complete, ms': ({ ms }) => ms });
	}
}
