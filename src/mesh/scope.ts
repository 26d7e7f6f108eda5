// The lifetime of one node: its timers and waits, which end when it closes, and the work that `leave` waits for.

import { setMaxListeners } from 'node:events';
import { errorText, stoppedError } from './errors.ts';
import type { Runtime } from './runtime.ts';

export class Scope {
	readonly runtime: Runtime;
	readonly #abort = new AbortController();
	/** Not listeners of the signal: adding one takes time in proportion to their number, and each request needs one. */
	readonly #onClose = new Set<() => void>();
	readonly #work = new Set<Promise<unknown>>();

	constructor(runtime: Runtime) {
		this.runtime = runtime;
		// Each discovery provider listens.
		setMaxListeners(0, this.#abort.signal);
	}

	/** Aborts when the node closes. */
	get closing(): AbortSignal {
		return this.#abort.signal;
	}

	/** Jobs, request handlers and outgoing messages that have not finished. */
	get work(): ReadonlySet<Promise<unknown>> {
		return this.#work;
	}

	/** Adds the promise to `work` until it settles. */
	track<T>(promise: Promise<T>): Promise<T> {
		const remove = (): void => void this.#work.delete(promise);
		this.#work.add(promise);
		promise.then(remove, remove);
		return promise;
	}

	close(): void {
		this.#abort.abort();
		for (const callback of this.#onClose) callback();
		this.#onClose.clear();
	}

	/** Calls back after `ms`, unless the node closes first. Returns a function that cancels the call. */
	after(ms: number, callback: () => void): () => void {
		const timer = this.runtime.timer(() => {
			this.#onClose.delete(cancel);
			callback();
		});
		const cancel = (): void => {
			this.#onClose.delete(cancel);
			timer.set(Number.POSITIVE_INFINITY);
		};
		timer.set(this.runtime.clock.now() + ms);
		this.#atClose(cancel);
		return cancel;
	}

	/** Resolves after `ms`, or when the node closes. */
	sleep(ms: number): Promise<void> {
		return this.within(ms, new Promise<never>(() => undefined));
	}

	/** Settles like the promise, or resolves to undefined after `ms` or when the node closes. */
	within<T>(ms: number, promise: Promise<T>): Promise<T | undefined> {
		return new Promise((resolve, reject) => {
			const end = (): void => {
				cancel();
				this.#onClose.delete(end);
				resolve(undefined);
			};
			const cancel = this.after(ms, end);
			this.#atClose(end);
			void promise.then(resolve, reject).then(end);
		});
	}

	/** Settles like the promise, or rejects with `MESH_STOPPED` if the node closes first. */
	beforeClose<T>(promise: Promise<T>): Promise<T> {
		return new Promise((resolve, reject) => {
			const stop = (): void => reject(stoppedError());
			this.#atClose(stop);
			void promise.then(resolve, reject).then(() => this.#onClose.delete(stop));
		});
	}

	/** Emits a process warning. */
	warn(code: string, message: string, cause?: unknown): void {
		const stack = cause instanceof Error ? cause.stack : undefined;
		this.runtime.warn(message, cause === undefined ? { code } : { code, detail: stack ?? errorText(cause) });
	}

	/** Reports an error of application code, which has no caller that could handle it. */
	warnOfFailure(what: string, error: unknown): void {
		this.warn('MESH_LISTENER_FAILED', `${what} failed`, error);
	}

	#atClose(callback: () => void): void {
		if (this.closing.aborted) callback();
		else this.#onClose.add(callback);
	}
}
