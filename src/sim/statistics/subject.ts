// Per-member statistics: its state in all views, and the actual state of its process.

import type { MemberState } from '../../swim/index.ts';
import type { SimTime } from '../time-queue.ts';

/** The period in which a process ran. `to` is absent while it is running. */
export interface UptimePeriod {
	readonly from: SimTime;
	to?: SimTime;
	/** Whether it left gracefully. */
	left?: boolean;
}

/** Limits the process instances recorded for a member that keeps restarting. */
const LIVES_MAX = 100;

export class Subject {
	readonly name: string;
	/** The number of running hosts that see it in each state. */
	readonly views: Record<MemberState, number> = { alive: 0, suspect: 0, dead: 0, left: 0 };
	readonly lives: UptimePeriod[] = [];
	/** Whether it has begun to leave. */
	leaving = false;
	/** Its start time, until all hosts know it. Not set for a restart that went unnoticed. */
	joiningSince: SimTime | undefined;
	/** Its crash, tracked until it is dead in all views or restarts. */
	crash: { readonly at: SimTime; suspected: boolean; avoided: boolean } | undefined;
	/** Its latest tag change, tracked until all hosts have it. */
	update: { readonly at: SimTime; readonly incarnation: number; readonly lacking: Set<object> } | undefined;

	constructor(name: string) {
		this.name = name;
	}

	/** The number of running hosts that consider it alive or suspect. */
	get holders(): number {
		return this.views.alive + this.views.suspect;
	}

	start(now: SimTime): void {
		this.leaving = false;
		this.crash = undefined;
		this.joiningSince = this.holders === 0 ? now : undefined;
		if (this.lives.length < LIVES_MAX) this.lives.push({ from: now });
	}

	/** Records that the process stopped. Returns true if it crashed instead of leaving. */
	stop(now: SimTime): boolean {
		this.joiningSince = undefined;
		this.update = undefined;
		const life = this.lives.at(-1);
		if (life && life.to === undefined) {
			life.to = now;
			if (this.leaving) life.left = true;
		}
		return !this.leaving;
	}
}
