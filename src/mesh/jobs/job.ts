// One registered job: calls its function, aborts it, and backs off after a failure.

import type { RingKey } from '../../ring/index.ts';
import type { Instant } from '../../swim/index.ts';
import { detached } from '../async-context.ts';
import { errorText } from '../errors.ts';
import type { JobOptions } from '../group.ts';
import type { Scope } from '../scope.ts';

const RETRY_MS = 1_000;
/** A run that lasts longer also resets the back-off. */
const RETRY_MS_MAX = 30_000;

export interface JobDefinition extends JobOptions {
	readonly key: RingKey;
	run(signal: AbortSignal, held?: () => boolean): unknown;
}

/** An uninterrupted period in which this node holds the key. */
export interface Term {
	readonly since: Instant;
	/** Set by the first run. */
	hasStarted: boolean;
	failures: number;
	retryAt: Instant;
	/** Why the latest run failed. */
	error: string | undefined;
}

export class Job {
	readonly id: string;
	readonly key: RingKey;
	readonly label: string;
	readonly quorum: number | undefined;
	owner: string | undefined;
	term: Term | undefined;
	/** With a quorum, the job may run until then. */
	leaseUntil: Instant = Number.NEGATIVE_INFINITY;
	isRemoved = false;
	/** Whether a call of the function has not returned. */
	isActive = false;
	readonly #scope: Scope;
	readonly #definition: JobDefinition;
	#abort: AbortController | undefined;

	constructor(scope: Scope, id: string, definition: JobDefinition) {
		const { key, quorum } = definition;
		this.#scope = scope;
		this.#definition = definition;
		this.id = id;
		this.key = key;
		this.label = key instanceof Uint8Array ? Buffer.from(key).toString('hex') : String(key);
		this.quorum = quorum;
	}

	/** True until the signal aborts: a function that has returned may have left timers running. */
	get isStarted(): boolean {
		return this.#abort !== undefined;
	}

	get isStopping(): boolean {
		return this.isActive && !this.isStarted;
	}

	hold(now: Instant): void {
		this.term ??= { since: now, hasStarted: false, failures: 0, retryAt: now, error: undefined };
	}

	release(): void {
		this.term = undefined;
		this.abort();
	}

	abort(): void {
		const abort = this.#abort;
		this.#abort = undefined;
		if (abort) detached(() => abort.abort());
	}

	/** Resolves when the function has returned. Never rejects. */
	async start(term: Term): Promise<void> {
		const { clock } = this.#scope.runtime;
		const { run } = this.#definition;
		this.#abort = new AbortController();
		const { signal } = this.#abort;
		const held = (): boolean => !signal.aborted && (!this.quorum || clock.now() < this.leaseUntil);
		const startedAt = clock.now();
		this.isActive = true;
		term.hasStarted = true;
		term.error = undefined;
		// The caller tracks the run first, because the job may call `leave` at once.
		await undefined;
		try {
			// A function written without a quorum may have a second parameter of its own.
			if (held()) await (this.quorum ? run(signal, held) : run(signal));
		} catch (error) {
			if (!signal.aborted) this.#fail(term, error, startedAt);
			else if ((error as Error | undefined)?.name !== 'AbortError') this.#warn('after its abort', error);
		}
		this.isActive = false;
	}

	#fail(term: Term, error: unknown, startedAt: Instant): void {
		term.error = errorText(error);
		if (!this.#definition.retry) {
			this.#warn('and has stopped; pass { retry: true } to own to restart it', error);
			return;
		}
		const now = this.#scope.runtime.clock.now();
		if (now - startedAt > RETRY_MS_MAX) term.failures = 0;
		const delayMs = Math.min(RETRY_MS * 2 ** term.failures++, RETRY_MS_MAX);
		term.retryAt = now + delayMs;
		this.abort();
		this.#warn(`and restarts in ${delayMs / 1_000} s`, error);
	}

	#warn(outcome: string, error: unknown): void {
		this.#scope.warn('MESH_LISTENER_FAILED', `the job for the key ${this.label} failed ${outcome}`, error);
	}
}
