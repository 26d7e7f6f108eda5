// Implements `registerTracing`: follows the tracing channels of one node, and keeps the spans that are open.

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { checkMesh, internalsOf, type Mesh, type NodeInternals, type TraceContexts } from '../mesh/index.ts';
import { checkApi, type OpenTelemetryApi, type OpenTelemetrySpan } from './opentelemetry.ts';
import { type AnyTrace, endSpan, Spans } from './spans.ts';

const CHANNELS: readonly (keyof TraceContexts)[] = ['longbow-mesh:send', 'longbow-mesh:receive', 'longbow-mesh:run'];

const registrations = new WeakMap<NodeInternals, Registration>();

/**
 * Makes spans for the messages, requests and runs of a node, and passes their context to other members with the
 * application's propagator. Spans that a subscriber, handler or job starts are children of its span.
 * A second call for the same node replaces the first.
 * @param api - The module `@opentelemetry/api`.
 * @returns a function that ends the tracing, as closing the node does. Spans that are open still end.
 * @throws {TypeError} if `mesh` is not a mesh, or `api` is not that module.
 */
export function registerTracing(mesh: Mesh, api: OpenTelemetryApi): () => void {
	checkMesh('registerTracing', mesh);
	checkApi(api);
	const node = internalsOf(mesh);
	registrations.get(node)?.stop();
	const registration = new Registration(node, new Spans(api));
	registrations.set(node, registration);
	return () => registration.stop();
}

class Registration {
	readonly #node: NodeInternals;
	readonly #spans: Spans;
	/** The open spans. A `WeakMap`, because a call may never finish. */
	readonly #open = new WeakMap<AnyTrace, OpenTelemetrySpan>();
	#openCount = 0;
	#isStopped = false;
	#hasWarned = false;

	constructor(node: NodeInternals, spans: Spans) {
		this.#node = node;
		this.#spans = spans;
		for (const name of CHANNELS) {
			subscribe(`tracing:${name}:start`, this.#onStart);
			subscribe(`tracing:${name}:asyncEnd`, this.#onEnd);
		}
		node.scope.atClose(() => this.stop());
	}

	stop(): void {
		this.#isStopped = true;
		for (const name of CHANNELS) {
			unsubscribe(`tracing:${name}:start`, this.#onStart);
			if (this.#openCount === 0) unsubscribe(`tracing:${name}:asyncEnd`, this.#onEnd);
		}
	}

	readonly #onStart = this.#subscriber((trace) => {
		const span = internalsOf(trace.mesh) === this.#node ? this.#spans.start(trace) : undefined;
		if (span === undefined) return;
		this.#open.set(trace, span);
		this.#openCount++;
	});

	readonly #onEnd = this.#subscriber((trace) => {
		const span = this.#open.get(trace);
		if (span === undefined) return;
		this.#openCount--;
		if (this.#isStopped) this.stop();
		endSpan(span, trace);
	});

	/**
	 * Catches the errors of `listener`. It calls samplers, propagators and processors of the application, and an
	 * exception in a channel's subscriber would end the process.
	 */
	#subscriber(listener: (trace: AnyTrace) => void): (message: unknown) => void {
		return (message) => {
			try {
				listener(message as AnyTrace);
			} catch (error) {
				if (!this.#hasWarned) this.#node.scope.warnOfFailure('a call of OpenTelemetry', error);
				this.#hasWarned = true;
			}
		};
	}
}
