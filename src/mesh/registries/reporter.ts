// Calls the `change` listeners of a node's registries in order, for a limited time per turn of the event loop.

import { Fifo } from '../../wire/index.ts';
import type { RegistryChange, RegistryEntry } from '../api/registry.ts';
import { detached } from '../runtime/async-context.ts';
import type { Scope } from '../runtime/scope.ts';
import type { Stored } from './entries.ts';
import { REGISTRY_LIMITS } from './protocol.ts';

/** Longer turns would delay the acks of probes. */
const TURN_MS = 4;

export type Listener = (change: RegistryChange) => Promise<unknown>;

export class Reporter {
	readonly #scope: Scope;
	readonly #queue = new Fifo<{ readonly steps: Iterator<void>; readonly size: number }>();
	#size = 0;
	#awaitsTurn = false;

	constructor(scope: Scope) {
		this.#scope = scope;
	}

	/** Reports that `after` has replaced `before` to the listeners of this moment, after the caller's code. */
	add(listeners: ReadonlySet<Listener>, before: Iterable<Stored>, after: Iterable<Stored>): void {
		if (listeners.size === 0) return;
		const [removed, added] = [[...before], [...after]];
		const size = 1 + removed.length + added.length;
		this.#queue.push({ steps: this.#steps(listeners, [...listeners], removed, added), size });
		this.#size += size;
		if (this.#queue.length === 1) detached(() => void Promise.resolve().then(() => this.report()));
	}

	report(): void {
		const { runtime } = this.#scope;
		const until = runtime.clock.now() + (this.#awaitsTurn ? 0 : TURN_MS);
		const isOverfull = (): boolean => this.#size > REGISTRY_LIMITS.unreported;
		const hasTime = (): boolean => runtime.clock.now() < until;
		while (this.#size > 0 && (isOverfull() || hasTime())) this.#step();
		if (this.#size === 0 || this.#awaitsTurn) return;
		this.#awaitsTurn = true;
		runtime.afterIo(() => {
			this.#awaitsTurn = false;
			this.report();
		});
	}

	#step(): void {
		const { done } = this.#queue.at(0)!.steps.next();
		if (done) this.#size -= this.#queue.shift().size;
	}

	/** Pauses after each entry and each key. */
	*#steps(listeners: ReadonlySet<Listener>, present: Listener[], before: Stored[], after: Stored[]): Generator<void> {
		const changes = new Map<string, { key: string; added: RegistryEntry[]; removed: RegistryEntry[] }>();
		const note = (list: 'added' | 'removed', { key, entry }: Stored): void => {
			const change = changes.get(key) ?? { key, added: [], removed: [] };
			changes.set(key, change);
			change[list].push(entry);
		};
		const gone = new Set<Stored>();
		for (const stored of before) {
			gone.add(stored);
			yield;
		}
		for (const stored of after) {
			const isUnchanged = gone.delete(stored);
			if (!isUnchanged) note('added', stored);
			yield;
		}
		for (const stored of gone) {
			note('removed', stored);
			yield;
		}
		const warn = (error: unknown): void => this.#scope.warnOfFailure('a listener of a registry', error);
		for (const change of changes.values()) {
			for (const listener of present) if (listeners.has(listener)) detached(() => listener(change)).catch(warn);
			yield;
		}
	}
}
