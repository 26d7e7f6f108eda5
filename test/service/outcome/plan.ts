// What an outcome test does, and the round in which each observation is made.

import type { Host } from '../../netns/support/namespaces.ts';
import type { FaultDriver } from '../../soak/faults.ts';

export const ROLLING = 'rolling restart';
export const SURGE = 'rolling restart with a surge';

/** What happens while the processes are busy, and how many of them are. */
export const BUSY_STEPS = {
	'one busy': { count: 1, action: undefined },
	'all busy': { count: Number.POSITIVE_INFINITY, action: undefined },
	'busy rolling restart': { count: Number.POSITIVE_INFINITY, action: ROLLING },
	'busy kill': { count: Number.POSITIVE_INFINITY, action: 'kill' },
} as const;

export type Action = typeof ROLLING | typeof SURGE | keyof FaultDriver['faults'];
export type BusyStep = keyof typeof BUSY_STEPS;
export type Step = Action | BusyStep;

export const isBusy = (step: Step): step is BusyStep => step in BUSY_STEPS;

export interface Plan {
	readonly processes: number;
	/** The seed determines their order. */
	readonly steps: readonly Step[];
	/** How often all steps are taken, each time in a new order. Default: once. */
	readonly repeats?: number;
	/** No step begins later than this after the start. */
	readonly lastStepMs?: number;
	/** The long turns of each busy process before the action of its step, or before the recovery. */
	readonly busyTurns?: number;
	/** The load balancer waits half as long for the response to a probe. */
	readonly drainMs?: number;
	/** The interval of the report. A due time is left out if the run before it lasts for two intervals. */
	readonly reportMs: number;
	readonly durationsMs?: readonly number[];
	readonly seed: number;
}

export interface Setup extends Plan {
	readonly hub: string;
	readonly hosts: readonly Host[];
	readonly program: string;
	readonly busyPreload: string;
	readonly directory: string;
}

/** One step and the recovery from it. */
export class Round {
	/** The processes that were killed or paused. */
	readonly struck: Set<object> = new Set();
	/** One side of a partition. */
	side: readonly Host[] = [];
	/** Two processes could reach each other only through a third. */
	hasCutPath = false;

	/** Whether both processes kept running, and could reach each other. */
	spared(a: { readonly host: Host }, b = a): boolean {
		return !this.struck.has(a) && !this.struck.has(b) && this.side.includes(a.host) === this.side.includes(b.host);
	}
}
