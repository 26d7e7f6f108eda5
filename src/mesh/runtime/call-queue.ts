// Calls the application in order, and continues in the next turn of the event loop when the calls of one have taken long.

import { Fifo } from '../../wire/index.ts';
import { detached } from './async-context.ts';
import type { Scope } from './scope.ts';

/** Much longer turns would delay the acks of probes. */
const TURN_MS = 50;
const WAITING_MAX = 1_024;

export class CallQueue {
	readonly #scope: Scope;
	readonly #limit: number;
	readonly #calls = new Fifo<() => void>();
	#spentMs = 0;
	#returnedAt = Number.NEGATIVE_INFINITY;
	#isRunning = false;
	#awaitsTurn = false;
	#isFlushed = false;

	/** While more than `limit` calls wait, they are made regardless of the time. That slows down their input. */
	constructor(scope: Scope, limit: number = WAITING_MAX) {
		this.#scope = scope;
		this.#limit = limit;
		scope.atClose(() => this.flush());
	}

	/** The time since the latest call has returned. */
	get idleMs(): number {
		return this.#scope.runtime.clock.now() - this.#returnedAt;
	}

	/** Queues a call and runs the queue. Settles like the call, or resolves if the signal aborts while the call waits. */
	call<T>(call: () => T | PromiseLike<T>): Promise<T>;
	call(call: () => unknown, signal: AbortSignal): Promise<unknown>;
	call(call: () => unknown, signal?: AbortSignal): Promise<unknown> {
		return new Promise((resolve, reject) => {
			let isWaiting = true;
			const make = (): void => {
				if (!isWaiting) return;
				isWaiting = false;
				try {
					resolve(detached(call));
				} catch (error) {
					reject(error);
				}
			};
			this.#calls.push(make);
			this.#run();
			if (!isWaiting || !signal) return;
			signal.addEventListener('abort', () => {
				if (isWaiting) resolve(undefined);
				isWaiting = false;
			});
		});
	}

	/** Makes all calls now, and later ones at once. */
	flush(): void {
		this.#isFlushed = true;
		this.#run();
	}

	/** Makes the calls for which this turn has time. Within a call, it leaves them to the outer loop. */
	#run(): void {
		if (this.#isRunning) return;
		const { runtime } = this.#scope;
		this.#isRunning = true;
		while (this.#calls.length > 0 && (this.#spentMs < TURN_MS || this.#isFlushed || this.#calls.length > this.#limit)) {
			const startedAt = runtime.clock.now();
			this.#calls.shift()();
			this.#returnedAt = runtime.clock.now();
			this.#spentMs += this.#returnedAt - startedAt;
		}
		this.#isRunning = false;
		if (this.#spentMs === 0 || this.#awaitsTurn || this.#isFlushed) return;
		this.#awaitsTurn = true;
		detached(() => runtime.afterIo(this.#nextTurn));
	}

	readonly #nextTurn = (): void => {
		this.#awaitsTurn = false;
		this.#spentMs = 0;
		this.#run();
	};
}
