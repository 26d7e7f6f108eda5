// What an outcome test does, and the round in which each observation is made.

import type { Host } from '../../netns/support/namespaces.ts';
import type { FaultDriver } from '../../soak/faults.ts';

export const ROLLING = 'rolling restart';
export const SURGE = 'rolling restart with a surge';

export type Step = typeof ROLLING | typeof SURGE | keyof FaultDriver['faults'];

export interface Plan {
	readonly processes: number;
	/** The seed determines their order. */
	readonly steps: readonly Step[];
	readonly durationsMs?: readonly number[];
	readonly seed: number;
}

export interface Setup extends Plan {
	readonly hub: string;
	readonly hosts: readonly Host[];
	readonly program: string;
	readonly directory: string;
}

/** One step and the recovery from it. */
export class Round {
	/** The processes that were killed or paused. */
	readonly struck: Set<object> = new Set();
	/** One side of a partition. */
	side: readonly Host[] = [];

	/** Whether both processes kept running, and could reach each other. */
	spared(a: { readonly host: Host }, b = a): boolean {
		return !this.struck.has(a) && !this.struck.has(b) && this.side.includes(a.host) === this.side.includes(b.host);
	}
}
