// Measures how three real nodes recover when a firewall silences the other 37, and when those return.

import { setTimeout } from 'node:timers/promises';
import { avoidsSilenced, Fleet, SILENCED, SURVIVORS } from '../../test/netns/support/fleet.ts';
import { holdsWithin } from '../../test/support/until.ts';

export interface Trial {
	/** The bundles for the two halves of the fleet. */
	readonly programs: readonly [first: string, second: string];
	/** The length of the survivors' turns, or 0 if they are idle. */
	readonly turnMs: number;
	/** The longest wait for the recovery, and again for the return. */
	readonly limitMs: number;
}

/** A time is infinite if it exceeds the limit. */
export interface TrialOutcome {
	/** For each survivor, the time after which it has routed to no silenced member, and that of its last verdict. */
	readonly survivors: readonly { readonly name: string; readonly routesMs: number; readonly viewsMs: number }[];
	readonly jobsMs: number;
	readonly healMs: number;
	readonly falseDeaths: number;
}

/** The time for the gossip about the joins to end, and for the watches to open. */
const SETTLE_MS = 3_000;

async function msUntil(holds: () => boolean, since: number, limitMs: number): Promise<number> {
	return (await holdsWithin(holds, limitMs)) ? performance.now() - since : Number.POSITIVE_INFINITY;
}

/** The moment from which all samples of the survivor's routes were right. */
function routesRightAt({ routes }: Fleet, survivor: string): number {
	const samples = routes.filter(({ node }) => node === survivor);
	return samples[samples.findLastIndex((sample) => !avoidsSilenced(sample)) + 1]?.at ?? Number.POSITIVE_INFINITY;
}

export async function silenceFleet({ programs, turnMs, limitMs }: Trial): Promise<TrialOutcome> {
	const fleet = await Fleet.start(...programs);
	try {
		if (turnMs > 0) fleet.makeSurvivorsBusy(turnMs);
		await setTimeout(SETTLE_MS);

		const silencedAt = performance.now();
		await fleet.silence();
		const [jobsMs, ...viewsMs] = await Promise.all([
			msUntil(() => fleet.runEachJobOnce(SURVIVORS), silencedAt, limitMs),
			...SURVIVORS.map((name) => msUntil(() => fleet.see([name], SILENCED, 'dead'), silencedAt, limitMs)),
		]);
		const survivors = SURVIVORS.map((name, i) => ({
			name,
			routesMs: routesRightAt(fleet, name) - silencedAt,
			viewsMs: viewsMs[i]!,
		}));

		const healedAt = performance.now();
		await fleet.heal();
		const healMs = await msUntil(() => fleet.isWhole, healedAt, limitMs);
		return { survivors, jobsMs, healMs, falseDeaths: fleet.falseDeaths(silencedAt, healedAt).length };
	} finally {
		fleet.close();
	}
}
