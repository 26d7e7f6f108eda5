// Starts and ends the span of each traced call, by OpenTelemetry's conventions for messaging.

import { type CallTrace, errorText, type ReceiveTrace, type RunTrace, type SendTrace } from '../mesh/index.ts';
import {
	type Context,
	type OpenTelemetryApi,
	type OpenTelemetryAttributes,
	type OpenTelemetrySpan,
	type OpenTelemetrySpanOptions,
	type OpenTelemetryTracer,
	SpanKind,
	STATUS_ERROR,
} from './opentelemetry.ts';
import { SpanNames } from './span-names.ts';

export type AnyTrace = SendTrace | ReceiveTrace | RunTrace;

/** The topics of counters. Their requests are batches for many callers, so they belong to no single trace. */
const INTERNAL_PREFIX = 'longbow-mesh/';

const KINDS = {
	publish: SpanKind.producer,
	send: SpanKind.producer,
	request: SpanKind.client,
	query: SpanKind.client,
	subscribe: SpanKind.consumer,
	handle: SpanKind.server,
} as const;

export class Spans {
	readonly #api: OpenTelemetryApi;
	readonly #tracer: OpenTelemetryTracer;
	readonly #topicNames = new SpanNames();
	readonly #keyNames = new SpanNames();

	constructor(api: OpenTelemetryApi) {
		this.#api = api;
		this.#tracer = api.trace.getTracer('longbow-mesh');
	}

	/** Undefined for a call that gets no span. */
	start(trace: AnyTrace): OpenTelemetrySpan | undefined {
		if ('key' in trace) return this.#startRun(trace);
		if (trace.topic.startsWith(INTERNAL_PREFIX)) return undefined;
		return 'call' in trace ? this.#startReceive(trace) : this.#startSend(trace);
	}

	#startSend(trace: SendTrace): OpenTelemetrySpan {
		const { context, propagation } = this.#api;
		const { method, topic, to, headers } = trace;
		const parent = context.active();
		const options = { kind: KINDS[method], attributes: messageAttributes(trace, method, 'send', to) };
		const span = this.#tracer.startSpan(this.#topicNames.of(method, topic), options, parent);
		const sending = this.#api.trace.setSpan(parent, span);
		// Sentry injects only the active context, which is its own copy of `sending`. Without a context manager, `with`
		// does not change the active context, so `sending` is passed directly.
		context.with(sending, () => propagation.inject(context.active() === parent ? sending : context.active(), headers));
		return span;
	}

	/** The parent is never the active context, which has nothing to do with the message. */
	#startReceive(trace: ReceiveTrace): OpenTelemetrySpan {
		const { method, topic, from, headers } = trace;
		const parent = this.#api.propagation.extract(this.#api.ROOT_CONTEXT, headers);
		const options = { kind: KINDS[method], attributes: messageAttributes(trace, 'process', 'process', from) };
		return this.#startCall(trace, this.#topicNames.of('process', topic), options, parent);
	}

	#startRun(trace: RunTrace): OpenTelemetrySpan {
		const { node, key, dueAt } = trace;
		const attributes: OpenTelemetryAttributes = { 'longbow_mesh.node': node, 'longbow_mesh.job.key': key };
		if (dueAt) attributes['longbow_mesh.job.due_at'] = dueAt.toISOString();
		// Without `root`, Sentry would put all runs of a process into one trace.
		const options = { kind: SpanKind.internal, attributes, root: true };
		return this.#startCall(trace, this.#keyNames.of('run', key), options, this.#api.ROOT_CONTEXT);
	}

	/** Makes the call run inside its span. The parent is made active, because Sentry takes the trace from there. */
	#startCall(trace: CallTrace, name: string, options: OpenTelemetrySpanOptions, parent: Context): OpenTelemetrySpan {
		const { context } = this.#api;
		const span = context.with(parent, () => this.#tracer.startSpan(name, options, parent)) as OpenTelemetrySpan;
		const inside = this.#api.trace.setSpan(parent, span);
		const { call } = trace;
		trace.call = () => context.with(inside, call);
		return span;
	}
}

export function endSpan(span: OpenTelemetrySpan, trace: AnyTrace): void {
	try {
		for (const error of errorsOf(trace)) {
			span.recordException(error instanceof Error ? error : errorText(error));
			span.setAttribute('error.type', errorType(error));
			span.setStatus({ code: STATUS_ERROR, message: errorText(error) });
		}
	} finally {
		span.end();
	}
}

function messageAttributes(
	{ node, topic }: SendTrace | ReceiveTrace,
	operation: string,
	type: 'send' | 'process',
	peer: string | undefined,
): OpenTelemetryAttributes {
	const attributes: OpenTelemetryAttributes = {
		'messaging.system': 'longbow-mesh',
		'messaging.operation.name': operation,
		'messaging.operation.type': type,
		'messaging.destination.name': topic,
		'longbow_mesh.node': node,
	};
	if (peer !== undefined) attributes['longbow_mesh.peer'] = peer;
	return attributes;
}

/** The errors to record. A query can have one for each member. The `AbortError` of an aborted run is not a failure. */
function errorsOf(trace: AnyTrace): unknown[] {
	if ('error' in trace) {
		const isAbort = 'signal' in trace && trace.signal.aborted && errorName(trace.error) === 'AbortError';
		return isAbort ? [] : [trace.error];
	}
	const results = trace.method === 'query' ? (trace.result as PromiseSettledResult<unknown>[]) : [];
	return results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
}

/** `_OTHER` is the convention's value for an unknown type. */
function errorType(error: unknown): string {
	const code = (error as { code?: unknown } | undefined)?.code;
	return typeof code === 'string' ? code : (errorName(error) ?? '_OTHER');
}

function errorName(error: unknown): string | undefined {
	const name = (error as { name?: unknown } | undefined)?.name;
	return typeof name === 'string' ? name : undefined;
}
