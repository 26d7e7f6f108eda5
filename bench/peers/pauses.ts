// Compares how often a member becomes suspect because its process pauses, as in a garbage collection.

import { setTimeout } from 'node:timers/promises';
import { Contender, type Side } from '../../test/support/peers/contender.ts';
import { type Bench, logProgress, randomPhase, startIdle } from './bench.ts';
import { Comparison } from './comparison.ts';

const PAUSES_MS = [300, 500, 700];
/** Time for a suspicion to be refuted, and for local health to recover. */
const SETTLE_MS = 2_000;
/** memberlist probes a new member at the regular rate only from its next round through all members. */
const JOIN_MS_PER_NODE = 200;

export async function pauses({ report, sides, quick, nodes, runs = quick ? 3 : 30 }: Bench): Promise<void> {
	const beside = new Comparison(report, 'pauses', sides);
	report.note('pauses of each length, for each system', runs);
	for (const size of nodes ?? [30]) {
		// All clusters run at the same time, so that they see the same machine load.
		const measureSides = (pauseMs: number): Promise<number[][]> =>
			Promise.all(sides.map(async (side) => [await measure(side, size, pauseMs, runs)]));
		const results = await Promise.all(PAUSES_MS.map(measureSides));
		for (const [i, pauseMs] of PAUSES_MS.entries()) {
			const what = `pauses of ${pauseMs} ms that cause a suspicion, %`;
			beside.add(size, results[i]!, { [what]: (count) => (100 * count) / runs });
		}
	}
}

/** Counts the pauses in which a probe of the other members has failed. The pausing member has its own process. */
async function measure(side: Side, size: number, pauseMs: number, runs: number): Promise<number> {
	await using others = new Contender(side);
	await using member = new Contender(side);
	await startIdle([others], size - 1, true);
	const { address } = await others.ask('seed', {});
	await member.ask('member', { name: 'pausing', seeds: [address] });
	await setTimeout(SETTLE_MS + size * JOIN_MS_PER_NODE);
	let suspected = 0;
	for (let run = 1; run <= runs; run++) {
		logProgress(`pause of ${pauseMs} ms, ${size} nodes: ${run} of ${runs}, ${side.name}`);
		await randomPhase();
		const before = await others.ask('traffic', {});
		await member.pause(pauseMs);
		await setTimeout(SETTLE_MS);
		const after = await others.ask('traffic', {});
		if (after.suspicions > before.suspicions) suspected++;
	}
	return suspected;
}
