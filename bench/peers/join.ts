// Compares the time until all views are complete when all nodes start at once with one seed.

import { type Bench, inTurns } from './bench.ts';
import { Comparison } from './comparison.ts';

export async function join({ report, sides, quick, nodes, runs }: Bench): Promise<void> {
	const beside = new Comparison(report, 'join', sides);
	for (const size of nodes ?? [100]) {
		const times = runs ?? (quick ? 3 : 5);
		const took = await inTurns(sides, times, `join, ${size} nodes`, (contender) =>
			contender.ask('start', { nodes: size, gapMs: 0, streams: true }),
		);
		beside.add(size, took, { 'simultaneous start to complete views, ms': ({ ms }) => ms });
	}
}
