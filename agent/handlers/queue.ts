// Runs event handlers with limited concurrency, without blocking the node.

import type { EventHandler } from '../config/index.ts';
import { deferred } from '../daemon/deferred.ts';
import { type HandledEvent, merged } from './event.ts';
import type { Outcome } from './script.ts';

export const HANDLER_LIMITS = { running: 4, waiting: 64 } as const;

export interface Call {
	readonly handler: EventHandler;
	readonly event: HandledEvent;
}

export interface HandlerQueueParts {
	/** Never rejects. */
	readonly run: (call: Call) => Promise<Outcome>;
	/** Called once for each call that has ended or was dropped. */
	readonly ended: (call: Call, outcome: Outcome) => void;
}

interface Entry {
	readonly handler: EventHandler;
	event: HandledEvent;
	readonly ended: Promise<Outcome>;
	readonly end: (outcome: Outcome) => void;
}

/**
 * As in Serf, each handler processes its events sequentially, so a script can rely on their order. Queries are exempt,
 * because their sender is waiting for a response.
 */
export class HandlerQueue {
	readonly #parts: HandlerQueueParts;
	readonly #running = new Set<Entry>();
	readonly #waiting: Entry[] = [];

	constructor(parts: HandlerQueueParts) {
		this.#parts = parts;
	}

	/** Resolves when the call finishes or is dropped. Queued member events for the same handler are coalesced. */
	add({ handler, event }: Call): Promise<Outcome> {
		const last = this.#waiting.findLast((entry) => entry.handler === handler);
		const both = last && merged(last.event, event);
		if (last && both) {
			last.event = both;
			return last.ended;
		}
		const { promise, resolve } = deferred<Outcome>();
		const entry = { handler, event, ended: promise, end: resolve };
		this.#waiting.push(entry);
		this.#startNext();
		if (this.#waiting.length > HANDLER_LIMITS.waiting) {
			this.#waiting.pop();
			this.#end(entry, { result: 'dropped', reason: `${HANDLER_LIMITS.waiting} calls are already queued` });
		}
		return promise;
	}

	/** Resolves when no call is running or queued. */
	async idle(): Promise<void> {
		while (this.#running.size > 0) await Promise.all(Array.from(this.#running, ({ ended }) => ended));
	}

	#startNext(): void {
		while (this.#running.size < HANDLER_LIMITS.running) {
			const at = this.#waiting.findIndex((entry) => this.#canStart(entry));
			const [entry] = at < 0 ? [] : this.#waiting.splice(at, 1);
			if (entry === undefined) return;
			void this.#start(entry);
		}
	}

	#canStart({ handler, event }: Entry): boolean {
		if (event.type === 'query') return true;
		return !Array.from(this.#running).some((other) => other.handler === handler && other.event.type !== 'query');
	}

	async #start(entry: Entry): Promise<void> {
		this.#running.add(entry);
		const outcome = await this.#parts.run(entry);
		this.#running.delete(entry);
		this.#startNext();
		this.#end(entry, outcome);
	}

	#end(entry: Entry, outcome: Outcome): void {
		this.#parts.ended(entry, outcome);
		entry.end(outcome);
	}
}
