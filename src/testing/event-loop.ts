// The event loop of one simulated process, which can be paused and killed.

import type { Timer } from '../mesh/index.ts';
import type { SimTime, TimeQueue } from '../sim/index.ts';
import type { Instant } from '../swim/index.ts';

const NEVER = Number.POSITIVE_INFINITY;

type Phase = 'timers' | 'io' | 'immediates';

export class EventLoop {
	isKilled = false;
	/** Timers that are set. They would keep a real process running. */
	activeTimers = 0;
	readonly #time: TimeQueue;
	readonly #startedAt: SimTime;
	readonly #clockRate: number;
	/** Callbacks that became due during a pause, in the order of the phases of Node.js. */
	#backlog: Record<Phase, (() => void)[]> | undefined;

	constructor(time: TimeQueue, clockRate: number) {
		this.#clockRate = clockRate;
		this.#time = time;
		this.#startedAt = Math.floor(time.now);
	}

	/** The monotonic clock of the process. */
	get now(): Instant {
		return (this.#time.now - this.#startedAt) * this.#clockRate;
	}

	get isPaused(): boolean {
		return this.#backlog !== undefined;
	}

	/** I/O that waits for the end of a pause. */
	get pendingIo(): number {
		return this.#backlog?.io.length ?? 0;
	}

	pause(): void {
		this.#backlog ??= { timers: [], io: [], immediates: [] };
	}

	resume(): void {
		const backlog = Object.entries(this.#backlog ?? {}) as [Phase, (() => void)[]][];
		this.#backlog = undefined;
		for (const [phase, callbacks] of backlog) for (const callback of callbacks) this.after(0, phase, callback);
	}

	/** Calls back now, or when the process resumes. */
	run(phase: Phase, callback: () => void): void {
		if (this.isKilled) return;
		if (this.#backlog) this.#backlog[phase].push(callback);
		else callback();
	}

	after(ms: number, phase: Phase, callback: () => void): void {
		this.#time.after(ms / this.#clockRate, () => this.run(phase, callback));
	}

	/** Fires on whole milliseconds, like the timers of Node.js. So no rounding error can make it early. */
	timer(callback: () => void): Timer {
		let dueAt = NEVER;
		let wakeAt = NEVER;
		const set = (at: Instant): void => {
			this.activeTimers += Number(at < NEVER) - Number(dueAt < NEVER);
			dueAt = Math.ceil(at);
			if (dueAt >= wakeAt) return;
			wakeAt = dueAt;
			const elapsedMs = Math.ceil(wakeAt / this.#clockRate);
			this.#time.plan(this.#startedAt + elapsedMs + Number(elapsedMs * this.#clockRate < wakeAt), task);
		};
		const wake = (): void => {
			if (wakeAt > this.now) return;
			wakeAt = NEVER;
			const isDue = dueAt <= this.now;
			set(isDue ? NEVER : dueAt);
			if (isDue) callback();
		};
		const task = { run: () => this.run('timers', wake) };
		return { set };
	}
}
