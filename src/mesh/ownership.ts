// Runs a job on the member that owns its key, and aborts it when the key moves.

import type { RingKey } from '../ring/index.ts';
import { detached } from './async-context.ts';
import type { Scope } from './scope.ts';

/** How long a key must be held before its job starts. The previous owner usually learns of the change in this time. */
const SETTLE_MS = 1_000;

interface Job {
	readonly key: RingKey;
	readonly run: (signal: AbortSignal) => unknown;
	readonly holds: (key: RingKey) => boolean;
	/** Set while this node holds the key; aborts when it no longer does. */
	held?: AbortController | undefined;
}

/** One call of a job that has not returned. */
interface Run {
	readonly key: Buffer;
	readonly signal: AbortSignal;
	readonly done: Promise<void>;
}

/** All jobs of one node. */
export class Ownership {
	readonly #scope: Scope;
	readonly #holds: (key: RingKey) => boolean;
	readonly #jobs = new Set<Job>();
	readonly #runs = new Set<Run>();

	/** `holds`: whether this node owns the key and may run jobs. */
	constructor(scope: Scope, holds: (key: RingKey) => boolean) {
		this.#scope = scope;
		this.#holds = holds;
	}

	/** Returns a function that aborts and removes the job. @throws {TypeError} if the key or `run` has another type. */
	add(key: RingKey, run: Job['run'], holds: Job['holds'] = this.#holds): () => void {
		if (typeof run !== 'function') {
			throw new TypeError(`own: ${String(run)} is not a function, for example own('report', (signal) => …)`);
		}
		const job: Job = { key, run, holds };
		this.#hold(job, holds(key));
		this.#jobs.add(job);
		return () => {
			this.#jobs.delete(job);
			this.#hold(job, false);
		};
	}

	/** Starts and aborts jobs; called whenever keys may have moved. */
	update(): void {
		for (const job of this.#jobs) this.#hold(job, job.holds(job.key));
	}

	#hold(job: Job, isHeld: boolean): void {
		const { held } = job;
		if (held && !isHeld) {
			job.held = undefined;
			detached(() => held.abort());
		} else if (isHeld && !held) {
			job.held = new AbortController();
			const { signal } = job.held;
			const cancel = this.#scope.after(SETTLE_MS, () => void this.#start(job, signal));
			signal.addEventListener('abort', cancel);
		}
	}

	/** Waits for aborted runs with the same key, including those of a job that was removed. */
	async #start(job: Job, signal: AbortSignal): Promise<void> {
		const key = job.key instanceof Uint8Array ? Buffer.from(job.key) : Buffer.from(String(job.key));
		const ending = [...this.#runs].filter((run) => run.signal.aborted && run.key.equals(key));
		await Promise.all(ending.map(({ done }) => done));
		const run = { key, signal, done: this.#scope.track(this.#call(job, signal)) };
		this.#runs.add(run);
		await run.done;
		this.#runs.delete(run);
	}

	async #call({ key, run }: Job, signal: AbortSignal): Promise<void> {
		// The run is registered first, because the job may call `leave` at once.
		await undefined;
		try {
			if (!signal.aborted) await run(signal);
		} catch (error) {
			const isAbort = signal.aborted && (error as Error | undefined)?.name === 'AbortError';
			if (!isAbort) this.#scope.warnOfFailure(`the job for the key ${String(key)}`, error);
		}
	}
}
