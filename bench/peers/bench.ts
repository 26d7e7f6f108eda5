// The options shared by all scenarios, and helpers that alternate between the compared implementations.

import { setTimeout } from 'node:timers/promises';
import { Contender, type Side } from '../../test/support/peers/contender.ts';
import type { Report } from '../support/report.ts';

/** The report and the options that a scenario receives. */
export interface Bench {
	readonly report: Report;
	/** longbow-mesh first, then the peer implementation if it is installed, then the baseline. */
	readonly sides: readonly Side[];
	readonly quick: boolean;
	/** Overrides the scenario's default cluster sizes. */
	readonly nodes: readonly number[] | undefined;
	readonly runs: number | undefined;
}

/** Delay between node starts. Simultaneous joins are a separate scenario. */
const GAP_MS = 20;
/** Wait for the startup gossip to finish before measuring. It takes longer in larger clusters. */
const SETTLE_MS_PER_NODE = 150;
const MIN_SETTLE_MS = 10_000;

/** Measures the sides alternately, with a new process for each run. Returns one list of results per side. */
export async function inTurns<T>(
	sides: readonly Side[],
	runs: number,
	what: string,
	measure: (contender: Contender, side: Side) => Promise<T>,
): Promise<T[][]> {
	const measured = sides.map((): T[] => []);
	for (let run = 0; run < runs; run++) {
		for (const [i, side] of sides.entries()) {
			logProgress(`${what}: ${run + 1} of ${runs}, ${side.name}`);
			await using contender = new Contender(side);
			measured[i]!.push(await measure(contender, side));
		}
	}
	return measured;
}

/** Runs each side's program until `use` settles. */
export async function withAll(
	sides: readonly Side[],
	use: (contenders: readonly Contender[]) => Promise<void>,
): Promise<void> {
	const contenders = sides.map((side) => new Contender(side));
	try {
		await use(contenders);
	} finally {
		await Promise.all(contenders.map((contender) => contender[Symbol.asyncDispose]()));
	}
}

/** Starts a cluster in each contender and waits until they are idle. */
export async function startIdle(contenders: readonly Contender[], nodes: number, streams: boolean): Promise<void> {
	for (const contender of contenders) {
		const { ms, views } = await contender.ask('start', { nodes, gapMs: GAP_MS, streams });
		if (ms === null) logProgress(`${contender.name}: only ${views} of ${nodes} views are complete`);
	}
	await setTimeout(Math.max(MIN_SETTLE_MS, nodes * SETTLE_MS_PER_NODE));
}

/** Alternates between running contenders. For measurements that an idle contender does not disturb. Each round begins with a pause. */
export async function askInTurns<T>(
	contenders: readonly Contender[],
	runs: number,
	what: string,
	ask: (contender: Contender) => Promise<T>,
	pauseMs = 0,
): Promise<T[][]> {
	const answers = contenders.map((): T[] => []);
	for (let run = 0; run < runs; run++) {
		logProgress(`${what}: ${run + 1} of ${runs}`);
		await setTimeout(pauseMs);
		for (const [i, contender] of contenders.entries()) answers[i]!.push(await ask(contender));
	}
	return answers;
}

/** Logs progress to stderr, because a run takes minutes. */
export function logProgress(text: string): void {
	console.error(`${new Date().toISOString().slice(11, 19)} ${text}`);
}
