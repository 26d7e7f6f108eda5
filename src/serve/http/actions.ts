// GET /api/v1/actions/NAME: the actions of the status API that change nothing, for the CLI.

import type { Context } from 'hono';
import {
	type ActionContext,
	FlightError,
	type FlightErrorCode,
	findAction,
	type NodeQueries,
	parseBody,
	runAction,
	toFlightError,
} from '../actions/index.ts';
import { crossSiteProblem } from './cross-site.ts';
import { MAX_VIEWERS, STREAM_HEADERS } from './live.ts';
import type { HttpViews } from './views.ts';

type ErrorStatus = 400 | 403 | 404 | 500 | 501 | 503;

/** The closest HTTP status; clients read the code in the answer. */
const STATUS: Readonly<Partial<Record<FlightErrorCode, ErrorStatus>>> = {
	INVALID_ARGUMENT: 400,
	PERMISSION_DENIED: 403,
	NOT_FOUND: 404,
	OUT_OF_RANGE: 404,
	UNIMPLEMENTED: 501,
	RESOURCE_EXHAUSTED: 503,
	FAILED_PRECONDITION: 503,
};

export class HttpActions {
	readonly #views: HttpViews;
	readonly #queries: Partial<NodeQueries>;
	readonly #streams = new Set<AbortController>();

	/** `queries`: the node's queries, limited to one run at a time. */
	constructor(views: HttpViews, queries: Partial<NodeQueries>) {
		this.#views = views;
		this.#queries = queries;
	}

	/** One line of JSON for each answer of the action. */
	async answer(context: Context): Promise<Response> {
		try {
			const refusal = crossSiteProblem(context);
			if (refusal !== undefined) throw new FlightError('PERMISSION_DENIED', refusal);
			if (context.req.method === 'HEAD') return context.body(null);
			const lines = await this.#run(context.req.param('name') ?? '', context.req.query('body') ?? '');
			return context.body(lines, 200, { 'Content-Type': 'application/x-ndjson', ...STREAM_HEADERS });
		} catch (error) {
			return errorResponse(context, toFlightError(error));
		}
	}

	/** Ends all streams. */
	close(): void {
		for (const stream of this.#streams) stream.abort();
	}

	async #run(name: string, text: string): Promise<ReadableStream<Uint8Array>> {
		const action = findAction(name);
		if (action.mutating !== false)
			throw new FlightError('PERMISSION_DENIED', `${name} can make changes, and this service is read-only`);
		const body = parseBody(new TextEncoder().encode(text), action.keys);
		const stop = new AbortController();
		if ('stream' in action) this.#admit(stop);
		const answers = runAction(action, this.#context(), body, stop.signal);
		const end = (): void => {
			this.#streams.delete(stop);
			stop.abort();
		};
		try {
			// Waits for the first result, so that an error can still set the HTTP status.
			return streamOf(await answers.next(), answers, end);
		} catch (error) {
			end();
			throw error;
		}
	}

	#admit(stream: AbortController): void {
		if (this.#streams.size >= MAX_VIEWERS) {
			const message = `this node already has ${MAX_VIEWERS} viewers, which is the maximum`;
			throw new FlightError('RESOURCE_EXHAUSTED', message);
		}
		this.#streams.add(stream);
	}

	#context(): ActionContext {
		const { source, ready, discovery, facts, formatSetting } = this.#views;
		const { loop, ...process } = facts();
		return {
			source,
			ready,
			...(discovery && { discovery }),
			...(formatSetting && { formatSetting }),
			facts: () => ({ ...process, loop: loop ?? { p99Ms: 0, maxMs: 0 } }),
			commands: { ...NO_CHANGES, compareRings: missing, examine: missing, ...this.#queries },
		};
	}
}

export function errorResponse(context: Context, { code, message }: FlightError): Response {
	return context.json({ error: message, code }, STATUS[code] ?? 500);
}

function missing(): never {
	throw new FlightError('UNIMPLEMENTED', 'this needs a running node');
}

function refused(): never {
	throw new FlightError('PERMISSION_DENIED', 'this service is read-only');
}

const NO_CHANGES = {
	join: refused,
	leave: refused,
	keys: refused,
	remove: refused,
	messages: { publish: refused, query: refused, subscribe: refused },
	setTags: refused,
};

/** Reads the next answer when the last one is sent, so a slow reader gets fewer, larger ones. */
function streamOf(
	first: IteratorResult<unknown>,
	answers: AsyncGenerator<unknown>,
	end: () => void,
): ReadableStream<Uint8Array> {
	let next: IteratorResult<unknown> | undefined = first;
	return new ReadableStream<Uint8Array>({
		async pull(controller) {
			const { done, value } = next ?? (await answers.next());
			next = undefined;
			if (!done) return controller.enqueue(Buffer.from(`${JSON.stringify(value)}\n`));
			end();
			controller.close();
		},
		cancel: end,
	});
}
