// Traces calls on a channel of node:diagnostics_channel, with the same events for synchronous and asynchronous ones.

import { type TracingChannel as NodeTracingChannel, tracingChannel } from 'node:diagnostics_channel';
import type { Mesh } from '../api/mesh.ts';
import type { TraceContexts } from '../api/traces.ts';
import { isThenable } from './thenable.ts';

/** The node whose calls are traced. Nothing is traced before it exists. */
export type TracedNode = () => Mesh;

/**
 * Prepares a function of the application as the `call` of a trace. A lazy query, as of Knex or Prisma, starts in its
 * `then`, so that must run in the async context in which a subscriber wraps the call. A promise is returned as it is.
 */
export function eager(call: () => unknown): () => unknown {
	return () => {
		const result = call();
		return isThenable(result) ? Promise.resolve(result) : result;
	};
}

export class TracingChannel<Name extends keyof TraceContexts> {
	readonly #events: NodeTracingChannel<unknown, TraceContexts[Name]>;

	constructor(name: Name) {
		this.#events = tracingChannel(name);
	}

	get hasSubscribers(): boolean {
		return this.#events.hasSubscribers;
	}

	/** Unlike `tracePromise`, it returns a synchronous result at once, so a handler replies in the same turn. */
	trace(context: TraceContexts[Name], call: () => unknown): unknown {
		let result: unknown;
		try {
			result = this.#events.traceSync(call, context);
		} catch (error) {
			this.#finish(context);
			throw error;
		}
		if (!isThenable(result)) return this.#succeed(context, result);
		// A second reaction on the promise would hide from `leave` that this call awaits it.
		return Promise.resolve(result).then(
			(value) => this.#succeed(context, value),
			(error) => this.#fail(context, error),
		);
	}

	#succeed(context: TraceContexts[Name], result: unknown): unknown {
		context.result = result;
		this.#finish(context);
		return result;
	}

	#fail(context: TraceContexts[Name], error: unknown): never {
		context.result = undefined;
		context.error = error;
		this.#events.error.publish(context);
		this.#finish(context);
		throw error;
	}

	#finish(context: TraceContexts[Name]): void {
		this.#events.asyncStart.publish(context);
		this.#events.asyncEnd.publish(context);
	}
}
