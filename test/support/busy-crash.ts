// Simulates the crash of a process among members whose turns are all long.

import { runCluster } from '../../src/testing/index.ts';

export interface BusyCrash {
	readonly members: number;
	readonly turnMs: number;
	/** Whether the process that crashes has joined during the load, instead of before it. */
	readonly isNewcomer: boolean;
	readonly seed: number;
}

const SETTLE_MS = 3_000;
const LOAD_MS = 10_000;

/** Returns the milliseconds from the crash until the member is dead in every view. */
export function crashAmongBusy({ members, turnMs, isNewcomer, seed }: BusyCrash): Promise<number> {
	return runCluster({ seed, onWarning: () => undefined }, async (cluster) => {
		// The names decide who watches whom.
		const names = Array.from({ length: members }, (_, i) => `node-${seed}-${i}`);
		const victim = names.at(-1)!;
		const first = isNewcomer ? names.slice(0, -1) : names;
		for (const name of first) await cluster.start({ name });
		await cluster.sleep(SETTLE_MS);
		for (const name of first) cluster.busy(name, { turnMs });
		await cluster.sleep(SETTLE_MS);
		if (isNewcomer) await cluster.start({ name: victim }, () => cluster.busy(victim, { turnMs }));
		await cluster.sleep(LOAD_MS);
		const killedAt = cluster.now;
		cluster.kill(victim);
		await cluster.until(() => cluster.nodes.every((mesh) => mesh.member(victim)?.state === 'dead'));
		return cluster.now - killedAt;
	});
}
