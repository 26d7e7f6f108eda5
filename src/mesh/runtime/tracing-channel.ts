// Traces calls on a channel of node:diagnostics_channel, with the same events for synchronous and asynchronous ones.

import { type TracingChannel as NodeTracingChannel, tracingChannel } from 'node:diagnostics_channel';
import type { Mesh } from '../api/mesh.ts';
import type { TraceContexts } from '../api/traces.ts';
import { isThenable } from './thenable.ts';

/** The node whose calls are traced. Nothing is traced before it exists. */
export type TracedNode = () => Mesh;

/**
 * Wraps a function of the application so that `then` of its result is called at once. A lazy query, as in Knex or
 * Prisma, starts only in `then`, which must run in the async context that a subscriber sets for the call. A native
 * promise is returned unchanged.
 */
export function eager(call: () => unknown): () => unknown {
	return () => {
		const result = call();
		return isThenable(result) ? Promise.resolve(result) : result;
	};
}

export class TracingChannel<Name extends keyof TraceContexts> {
	readonly #events: NodeTracingChannel<object, TraceContexts[Name]>;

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
		// Returns the chained promise. With two separate `then` handlers on the result, `leave` could not detect that this
		// call awaits `leave` itself.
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
