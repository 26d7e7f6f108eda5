// Measures the duration of each busy event loop turn, including scheduler delay and garbage collection.

import { createHook } from 'node:async_hooks';
import { openSync, readSync } from 'node:fs';
import { PerformanceObserver } from 'node:perf_hooks';

export interface Turn {
	/** Time from the turn's first callback until all ready callbacks had run. */
	readonly ms: number;
	/** The part of `ms` spent waiting for a CPU. */
	readonly waitedMs: number;
	/** The part of `ms` spent in garbage collection. */
	readonly collectedMs: number;
	/** The increase of each counter during the turn. */
	readonly did: Readonly<Record<string, number>>;
}

interface Recorded extends Omit<Turn, 'collectedMs'> {
	readonly at: number;
}

export class Turns {
	readonly #count: () => Record<string, number>;
	readonly #turns: Recorded[] = [];
	readonly #collections: { readonly at: number; readonly ms: number }[] = [];
	readonly #scheduler = openSync('/proc/thread-self/schedstat', 'r');
	readonly #buffer = Buffer.alloc(64);
	#beganAt = 0;
	#waitedBefore = 0;
	#before: Record<string, number> = {};

	/** `count` is read after every turn. */
	constructor(count: () => Record<string, number>) {
		this.#count = count;
		const end = (): void => this.#end();
		createHook({
			before: () => {
				if (this.#beganAt > 0) return;
				this.#beganAt = performance.now();
				this.#waitedBefore = this.#waitedMs();
				// Runs after this turn's timer and I/O callbacks.
				setImmediate(end);
			},
		}).enable();
		new PerformanceObserver((list) => {
			for (const { startTime, duration } of list.getEntries()) this.#collections.push({ at: startTime, ms: duration });
		}).observe({ entryTypes: ['gc'] });
	}

	/** Returns the turns since the last call. */
	take(): Turn[] {
		const collections = this.#collections.splice(0);
		return this.#turns.splice(0).map(({ at, ...turn }) => {
			const own = collections.filter((each) => each.at >= at && each.at < at + turn.ms);
			return { ...turn, collectedMs: own.reduce((sum, { ms }) => sum + ms, 0) };
		});
	}

	#end(): void {
		const ms = performance.now() - this.#beganAt;
		const after = this.#count();
		const did = Object.fromEntries(
			Object.entries(after).map(([what, count]) => [what, count - (this.#before[what] ?? 0)]),
		);
		this.#turns.push({ at: this.#beganAt, ms, waitedMs: this.#waitedMs() - this.#waitedBefore, did });
		this.#before = after;
		this.#beganAt = 0;
	}

	/** Reads from the kernel how long this thread has waited for a CPU. */
	#waitedMs(): number {
		const length = readSync(this.#scheduler, this.#buffer, 0, this.#buffer.length, 0);
		return Number(this.#buffer.toString('latin1', 0, length).split(' ')[1]) / 1e6;
	}
}
