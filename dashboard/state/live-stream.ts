// The client of the node's live stream, with an idle timeout and reconnection with backoff.

import type { LiveBeat, LiveDelta, LiveSnapshot } from '../../src/status/index.ts';
import { parseEscaped } from './names.ts';
import { type SseEvent, SseParser } from './sse.ts';

export type LiveDocument =
	| { readonly kind: 'snapshot'; readonly snapshot: LiveSnapshot }
	| { readonly kind: 'delta'; readonly delta: LiveDelta }
	| { readonly kind: 'beat'; readonly beat: LiveBeat };

/** The connection status shown on the page. */
export interface Connection {
	/** `closed` means closed deliberately, such as in a hidden tab. */
	readonly phase: 'connecting' | 'open' | 'waiting' | 'closed';
	/** Time of the next attempt, in phase `waiting`. */
	readonly nextTryAt: number;
	/** The node's error message; undefined if the stream ended without one. */
	readonly reason: string | undefined;
	/** When the connection was lost; undefined while connected. */
	readonly lostAt: number | undefined;
	/** Time of the latest document, or of reopening after `close()`. The idle timeout counts from here. */
	readonly receivedAt: number;
}

/** The browser facilities that the client uses; injected for tests. */
export interface StreamEnvironment {
	readonly fetch: (url: string, init: { headers: Record<string, string>; signal: AbortSignal }) => Promise<Response>;
	readonly now: () => number;
	readonly after: (ms: number, run: () => void) => () => void;
}

/** Idle timeout: slightly longer than two heartbeat intervals. */
export const SILENCE_MS = 12_000;
const FIRST_RETRY_MS = 500;
const LAST_RETRY_MS = 5_000;

/** Methods can be called in any phase. Documents and connection changes are delivered in order. */
export class LiveStream {
	readonly #url: string;
	readonly #environment: StreamEnvironment;
	readonly #onDocument: (document: LiveDocument) => void;
	readonly #onConnection: (connection: Connection) => void;
	#abort: AbortController | undefined;
	#cancel: () => void = () => undefined;
	#lastId = '';
	#failures = 0;
	#connection: Connection;

	constructor(
		url: string,
		environment: StreamEnvironment,
		onDocument: (document: LiveDocument) => void,
		onConnection: (connection: Connection) => void,
	) {
		this.#url = url;
		this.#environment = environment;
		this.#onDocument = onDocument;
		this.#onConnection = onConnection;
		const receivedAt = environment.now();
		this.#connection = { phase: 'closed', nextTryAt: 0, reason: undefined, lostAt: undefined, receivedAt };
	}

	/** Connects, or retries immediately if waiting to reconnect. */
	open(): void {
		const { phase } = this.#connection;
		if (phase === 'open' || phase === 'connecting') return;
		if (phase === 'closed') this.#update({ receivedAt: this.#environment.now(), lostAt: undefined, reason: undefined });
		this.#stop();
		this.#update({ phase: 'connecting', nextTryAt: 0 });
		const abort = new AbortController();
		this.#abort = abort;
		this.#watch();
		this.#read(abort).catch((error: unknown) => {
			if (this.#abort === abort) this.#lose(error instanceof StreamRejected ? error.message : undefined);
		});
	}

	close(): void {
		this.#stop();
		this.#update({ phase: 'closed' });
	}

	async #read(abort: AbortController): Promise<void> {
		const headers: Record<string, string> = { Accept: 'text/event-stream' };
		if (this.#lastId !== '') headers['Last-Event-ID'] = this.#lastId;
		const response = await this.#environment.fetch(this.#url, { headers, signal: abort.signal });
		if (!response.ok || response.body === null) throw new StreamRejected(await errorMessage(response));
		const parser = new SseParser();
		const text = response.body.pipeThrough(new TextDecoderStream());
		for await (const piece of chunksOf(text)) {
			if (this.#abort !== abort) return;
			for (const event of parser.push(piece)) this.#take(event);
		}
		throw new Error('The stream ended.');
	}

	#take({ event, data, id }: SseEvent): void {
		const document = documentOf(event, data);
		if (document === undefined) return;
		this.#lastId = id;
		this.#failures = 0;
		this.#update({ phase: 'open', receivedAt: this.#environment.now(), lostAt: undefined, reason: undefined });
		this.#watch();
		this.#onDocument(document);
	}

	/** Restarts the idle timeout. */
	#watch(): void {
		this.#cancel();
		this.#cancel = this.#environment.after(SILENCE_MS, () => this.#lose());
	}

	/** Schedules a reconnect. Keeps the previous `reason` by default: clearing it could show the node as live again. */
	#lose(reason: string | undefined = this.#connection.reason): void {
		this.#stop();
		const now = this.#environment.now();
		const waitMs = Math.min(FIRST_RETRY_MS * 2 ** this.#failures, LAST_RETRY_MS);
		this.#failures++;
		const lostAt = this.#connection.lostAt ?? now;
		this.#update({ phase: 'waiting', nextTryAt: now + waitMs, reason, lostAt });
		this.#cancel = this.#environment.after(waitMs, () => this.open());
	}

	#stop(): void {
		this.#cancel();
		const abort = this.#abort;
		this.#abort = undefined;
		abort?.abort();
	}

	#update(change: Partial<Connection>): void {
		this.#connection = { ...this.#connection, ...change };
		this.#onConnection(this.#connection);
	}
}

/** The node responded with an HTTP error. */
class StreamRejected extends Error {}

/** The sentence that explains an HTTP error. */
export async function errorMessage(response: Response): Promise<string> {
	const body: unknown = await response.json().catch(() => undefined);
	const { error } = (body ?? {}) as { error?: unknown };
	if (typeof error !== 'string') return `The node returned HTTP ${response.status}.`;
	const sentence = error.charAt(0).toUpperCase() + error.slice(1);
	return /[.!?]$/.test(sentence) ? sentence : `${sentence}.`;
}

function documentOf(event: string, data: string): LiveDocument | undefined {
	switch (event) {
		case 'snapshot':
			return { kind: 'snapshot', snapshot: withSortedMembers(parseEscaped(data)) };
		case 'delta':
			return { kind: 'delta', delta: parseEscaped<LiveDelta>(data) };
		case 'beat':
			return { kind: 'beat', beat: JSON.parse(data) as LiveBeat };
		default:
			return undefined; // an event type from a newer version
	}
}

/** Safari has no async iterator on streams. */
async function* chunksOf<T>(stream: ReadableStream<T>): AsyncGenerator<T> {
	const reader = stream.getReader();
	try {
		for (;;) {
			const { done, value } = await reader.read();
			if (done) return;
			yield value;
		}
	} finally {
		reader.releaseLock();
	}
}

/** `fold` needs the members in order, and escaping a name can change its place. */
function withSortedMembers(snapshot: LiveSnapshot): LiveSnapshot {
	return { ...snapshot, members: snapshot.members.toSorted((a, b) => (a.ID < b.ID ? -1 : 1)) };
}
