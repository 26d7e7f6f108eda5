// Observes how a cluster recovers from a fault: which healthy members are declared dead, and when it is calm again.

import type { MeshEvent } from '../../../src/swim/index.ts';

/** A cluster must stay calm for this long. */
const CALM_SECONDS = 5;
/** Calm traffic is below this multiple of the traffic before the fault. */
const CALM_FACTOR = 3;
/** A cluster that is not calm by then counts as never calm. */
export const LIMIT_SECONDS = 30;

export interface Outcome {
	/** The number of healthy members that any view has declared dead. */
	readonly falselyDead: number;
	/** From the end of the fault. Undefined if the cluster was not calm within the limit. */
	readonly calmSeconds: number | undefined;
}

/** A simulated cluster with a fault. */
export interface Trial {
	/** The packets that all members have sent so far. */
	packets(): number;
	sleep(ms: number): unknown;
	/** Ends when the fault has ended. */
	fault(): unknown;
}

export class Recovery {
	readonly #dead = new Set<string>();
	/** For each view, the healthy members that are not alive in it. */
	readonly #accused = new Map<string, Set<string>>();
	#changes = 0;
	/** A member that the fault really ends. */
	crashed: string | undefined;

	/** Pass it all events of all nodes. */
	note(viewer: string, event: MeshEvent): void {
		if (event.type !== 'state' || [viewer, event.member.name].includes(this.crashed!)) return;
		const { name } = event.member;
		const accused = this.#accused.get(viewer) ?? new Set();
		this.#accused.set(viewer, accused);
		this.#changes++;
		if (event.to === 'alive') accused.delete(name);
		else accused.add(name);
		if (event.to === 'dead') this.#dead.add(name);
	}

	/** A second is calm if it has little traffic, and all views have all healthy members alive throughout. */
	async measure(trial: Trial): Promise<Outcome> {
		const usualRate = await rateOver(CALM_SECONDS, trial);
		await trial.fault();
		let calmSince = 0;
		for (let second = 1; second <= calmSince + CALM_SECONDS && calmSince <= LIMIT_SECONDS; second++) {
			const changes = this.#changes;
			const rate = await rateOver(1, trial);
			const hasAccused = [...this.#accused.values()].some(({ size }) => size > 0);
			if (rate > CALM_FACTOR * usualRate || hasAccused || this.#changes > changes) calmSince = second;
		}
		return { falselyDead: this.#dead.size, calmSeconds: calmSince <= LIMIT_SECONDS ? calmSince : undefined };
	}
}

async function rateOver(seconds: number, trial: Trial): Promise<number> {
	const before = trial.packets();
	await trial.sleep(1_000 * seconds);
	return (trial.packets() - before) / seconds;
}
