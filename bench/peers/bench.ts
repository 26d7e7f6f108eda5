// The options shared by all scenarios, and helpers that alternate between the compared implementations.

import { setTimeout } from 'node:timers/promises';
import { Contender, type Side } from '../../test/support/peers/contender.ts';
import { type FailureSetup, TIMEOUT_MS } from '../../test/support/peers/protocol.ts';
import type { Report } from '../support/report.ts';

/** The report and the options that a scenario receives. */
export interface Bench {
	readonly report: Report;
	/** longbow-mesh first, then memberlist with its default and with tuned gossip if it is installed, then the baseline. */
	readonly sides: readonly Side[];
	readonly quick: boolean;
	/** Overrides the scenario's default cluster sizes. */
	readonly nodes: readonly number[] | undefined;
	readonly runs: number | undefined;
}

/** Delay between node starts. Simultaneous joins are a separate scenario. */
const GAP_MS = 120;
/** An idle node sends 10 packets per second. */
const IDLE_PACKETS_PER_S = 11;
const IDLE_WINDOW_S = 3;
const IDLE_WINDOWS = 20;
const START_ATTEMPTS = 3;
const PERIOD_MS = 200;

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
export async function withAll<T>(
	sides: readonly Side[],
	use: (contenders: readonly Contender[]) => Promise<T>,
): Promise<T> {
	const contenders = sides.map((side) => new Contender(side));
	try {
		return await use(contenders);
	} finally {
		await Promise.all(contenders.map((contender) => contender[Symbol.asyncDispose]()));
	}
}

/** Starts a cluster in each contender and waits until they are idle. @throws {Error} if one never is. */
export async function startIdle(
	contenders: readonly Contender[],
	nodes: number,
	streams: boolean,
	setup?: FailureSetup,
): Promise<void> {
	for (const contender of contenders) {
		for (let attempt = 1; ; attempt++) {
			const { ms, views } = await contender.ask('start', { nodes, gapMs: GAP_MS, streams, rejoins: true, ...setup });
			if (ms === null) logProgress(`${contender.name}: only ${views} of ${nodes} views are complete`);
			if (await becomesIdle(contender, nodes)) break;
			const problem = `${contender.name}: ${nodes} nodes do not become idle`;
			if (attempt === START_ATTEMPTS) throw new Error(`${problem}; use a quiet machine or fewer --nodes`);
			logProgress(`${problem}; starting them again`);
			await contender.respawn();
		}
	}
}

/** Whether the startup gossip ends. An overloaded cluster can keep suspecting its members. */
async function becomesIdle(contender: Contender, nodes: number): Promise<boolean> {
	for (let window = 0; window < IDLE_WINDOWS; window++) {
		const before = await contender.ask('traffic', {});
		await setTimeout(IDLE_WINDOW_S * 1_000);
		const { packets } = await contender.ask('traffic', {});
		if (packets - before.packets <= IDLE_PACKETS_PER_S * IDLE_WINDOW_S * nodes) return true;
	}
	return false;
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

/** Waits for a random fraction of the probe period. */
export function randomPhase(): Promise<void> {
	return setTimeout(Math.random() * PERIOD_MS);
}

/** Restarts the node that has failed or left. */
export async function restart(cluster: Contender): Promise<void> {
	const { ms } = await cluster.ask('return', {});
	if (ms === null)
		logProgress(`${cluster.name}: the restarted node is not back in all views after ${TIMEOUT_MS / 1_000} s`);
}

/** Logs progress to stderr, because a run takes minutes. */
export function logProgress(text: string): void {
	console.error(`${new Date().toISOString().slice(11, 19)} ${text}`);
}
