// Runs simulated events one at a time, and lets promise continuations finish after each.

import { TimeQueue } from '../sim/index.ts';
import { setImmediate } from '../timers/index.ts';

/** Node.js runs all microtasks between two immediates, so one turn of its event loop can hold many events. */
const EVENTS_PER_TURN = 128;
/** So many events at one instant are an endless loop, which no timeout in simulated time would end. */
const EVENTS_PER_INSTANT_MAX = 1_000_000;

interface Waiter {
	readonly condition: () => unknown;
	/** Evaluates the condition, and returns whether that has settled the wait. */
	poll(): boolean;
}

export class Scheduler {
	readonly time: TimeQueue = new TimeQueue();
	readonly #waiters = new Set<Waiter>();
	#reject: ((error: unknown) => void) | undefined;
	#eventsAtInstant = 0;

	/** The source text of the conditions that `until` is waiting for. */
	get conditions(): readonly string[] {
		return Array.from(this.#waiters, ({ condition }) => String(condition));
	}

	/** Advances time until `main` settles or `fail` is called. */
	async run<T>(main: () => T | Promise<T>): Promise<T> {
		try {
			return await new Promise<T>((resolve, reject) => {
				this.#reject = reject;
				Promise.resolve(main()).then(resolve, reject);
				this.#turn();
			});
		} finally {
			this.#reject = undefined;
		}
	}

	/** Ends the run with this error. */
	fail(error: unknown): void {
		this.#reject?.(error);
	}

	until<T>(condition: () => T, timeoutMs: number): Promise<NonNullable<T>> {
		// Created here, so that its stack shows the caller.
		const timeout = new Error(`until: still false after ${timeoutMs} ms of simulated time: ${condition}`);
		return new Promise((resolve, reject) => {
			const poll = (): boolean => {
				try {
					const value = condition();
					if (!value) return false;
					if (typeof (value as { then?: unknown }).then === 'function')
						throw new TypeError(`until: the condition must be synchronous, but returned a promise: ${condition}`);
					resolve(value);
				} catch (error) {
					reject(error);
				}
				return true;
			};
			const waiter = { condition, poll };
			this.#waiters.add(waiter);
			this.time.after(timeoutMs, () => {
				if (this.#waiters.delete(waiter)) reject(timeout);
			});
		});
	}

	readonly #turn = (): void => {
		if (!this.#reject) return;
		for (let i = 0; i < EVENTS_PER_TURN; i++) setImmediate(this.#step);
		setImmediate(this.#turn);
	};

	readonly #step = (): void => {
		if (!this.#reject) return;
		for (const waiter of this.#waiters) {
			if (!waiter.poll()) continue;
			// Its caller continues before anything else happens, so the condition still holds.
			this.#waiters.delete(waiter);
			return;
		}
		try {
			this.#runEvent();
		} catch (error) {
			this.fail(error);
		}
	};

	#runEvent(): void {
		const { time } = this;
		const before = time.now;
		let events = 0;
		time.runUntil(Number.POSITIVE_INFINITY, () => events++ > 0);
		this.#eventsAtInstant = time.now === before ? this.#eventsAtInstant + 1 : 0;
		if (this.#eventsAtInstant > EVENTS_PER_INSTANT_MAX)
			throw new Error('simulated time does not advance; is there a loop around sleep(0)?');
	}
}
