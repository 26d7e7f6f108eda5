// Runs work on the member that owns its key, and aborts it when the key moves.

import type { RingKey } from '../ring/index.ts';
import type { Scope } from './scope.ts';

type Run = (signal: AbortSignal) => unknown;

/**
 * How long a key must be held before its work starts. The previous owner usually hears of the change in this time, and
 * aborts.
 */
const SETTLE_MS = 1_000;

/** All work of one node. */
export class Ownership {
	readonly #scope: Scope;
	readonly #holds: (key: RingKey) => boolean;
	readonly #jobs = new Set<Job>();

	/** `holds`: whether this node owns the key and may work. */
	constructor(scope: Scope, holds: (key: RingKey) => boolean) {
		this.#scope = scope;
		this.#holds = holds;
	}

	/** Returns a function that aborts the work and forgets it. @throws {TypeError} if the key or `run` has another type. */
	add(key: RingKey, run: Run): () => void {
		if (typeof run !== 'function') {
			throw new TypeError(`own: ${String(run)} is not a function, for example own('report', (signal) => …)`);
		}
		const held = this.#holds(key);
		const job = new Job(this.#scope, key, run);
		this.#jobs.add(job);
		job.hold(held);
		return () => {
			this.#jobs.delete(job);
			job.hold(false);
		};
	}

	/** Starts and aborts what has to be; called whenever keys may have moved. */
	update(): void {
		for (const job of this.#jobs) job.hold(this.#holds(job.key));
	}

	/** Work that has not ended, including aborted work. None of the promises rejects. */
	get running(): readonly Promise<void>[] {
		return Array.from(this.#jobs, (job) => job.running).filter((work) => work !== undefined);
	}
}

class Job {
	readonly key: RingKey;
	/** Resolves when the work ends; undefined while there is none. */
	running: Promise<void> | undefined;
	readonly #scope: Scope;
	readonly #run: Run;
	#held = false;
	#settling: (() => void) | undefined;
	#abort = new AbortController();

	constructor(scope: Scope, key: RingKey, run: Run) {
		this.#scope = scope;
		this.key = key;
		this.#run = run;
	}

	hold(held: boolean): void {
		if (held === this.#held) return;
		this.#held = held;
		this.#settling?.();
		if (held) this.#settling = this.#scope.after(SETTLE_MS, () => void this.#start());
		else this.#abort.abort();
	}

	async #start(): Promise<void> {
		this.#abort = new AbortController();
		const { signal } = this.#abort;
		// The work of last time may still be ending.
		await this.running;
		if (!signal.aborted) this.running = this.#work(signal);
	}

	async #work(signal: AbortSignal): Promise<void> {
		try {
			await this.#run(signal);
		} catch (error) {
			const isAbort = signal.aborted && error instanceof Error && error.name === 'AbortError';
			if (!isAbort) this.#scope.warnOfFailure(`the work for the key ${String(this.key)}`, error);
		}
		this.running = undefined;
	}
}
