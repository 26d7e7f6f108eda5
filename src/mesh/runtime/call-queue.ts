// Calls the application in order, and continues in the next turn of the event loop when the calls of one have taken long.

import { Fifo } from '../../wire/index.ts';
import { detached } from './async-context.ts';
import type { Scope } from './scope.ts';

/** Ordinary calls never use this up, and so never wait. Much longer turns would delay the acks of probes. */
const TURN_MS = 50;
const WAITING_MAX = 1_024;

interface Options {
	/** While more calls wait, they are made regardless of the time. That slows down the input that causes them. */
	readonly limit?: number;
	/** Replaces the call of `run` in the next turn. */
	readonly resume?: () => void;
}

export class CallQueue {
	/** Whether a call is in progress. */
	isRunning = false;
	readonly #scope: Scope;
	readonly #limit: number;
	readonly #resume: () => void;
	readonly #calls = new Fifo<() => void>();
	#spentMs = 0;
	#awaitsTurn = false;
	#isFlushed = false;

	constructor(scope: Scope, { limit = WAITING_MAX, resume = () => this.run() }: Options = {}) {
		this.#scope = scope;
		this.#limit = limit;
		this.#resume = resume;
		scope.atClose(() => this.flush());
	}

	get isEmpty(): boolean {
		return this.#calls.length === 0;
	}

	/** Queues a call for `run`. It must not throw. */
	add(call: () => void): void {
		this.#calls.push(call);
	}

	/** Queues a call and runs the queue. Settles like the call, or resolves if the signal aborts while the call waits. */
	call<T>(call: () => T | PromiseLike<T>): Promise<T>;
	call(call: () => unknown, signal: AbortSignal): Promise<unknown>;
	call(call: () => unknown, signal?: AbortSignal): Promise<unknown> {
		return new Promise((resolve, reject) => {
			let isWaiting = true;
			this.add(() => {
				if (!isWaiting) return;
				isWaiting = false;
				try {
					resolve(call());
				} catch (error) {
					reject(error);
				}
			});
			this.run();
			if (!isWaiting) return;
			signal?.addEventListener('abort', () => {
				if (isWaiting) resolve(undefined);
				isWaiting = false;
			});
		});
	}

	/** Makes the calls for which this turn has time. Within a call, it leaves them to the outer `run`. */
	run(): void {
		if (this.isRunning) return;
		const { runtime } = this.#scope;
		this.isRunning = true;
		while (!this.isEmpty && (this.#spentMs < TURN_MS || this.#isFlushed || this.#calls.length > this.#limit)) {
			const startedAt = runtime.clock.now();
			this.#calls.shift()();
			this.#spentMs += runtime.clock.now() - startedAt;
		}
		this.isRunning = false;
		if (this.#spentMs === 0 || this.#awaitsTurn || this.#isFlushed) return;
		this.#awaitsTurn = true;
		detached(() => runtime.afterIo(this.#nextTurn));
	}

	/** Makes all calls now, and later ones at once. */
	flush(): void {
		this.#isFlushed = true;
		if (!this.isEmpty) detached(this.#resume);
	}

	readonly #nextTurn = (): void => {
		this.#awaitsTurn = false;
		this.#spentMs = 0;
		this.#resume();
	};
}
