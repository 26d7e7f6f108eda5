// The live stream of a node. Reads its state at most four times per second for all viewers, and never without a viewer.

import { type LiveAbout, type LiveCursor, type LiveSnapshot, LiveView, type StatusSource } from '../../status/index.ts';

export const MAX_VIEWERS = 16;
/** Keep proxies and compression middleware from buffering a stream. */
export const STREAM_HEADERS = { 'Cache-Control': 'no-store, no-transform', 'X-Accel-Buffering': 'no' } as const;
const TICK_MS = 250;
const BEAT_MS = 5_000;
/** Time after which a browser reconnects. */
const RETRY_MS = 2_000;
/** Maximum number of unsent bytes per viewer. Above that a viewer gets no more documents until it has caught up. */
const VIEWER_BYTES = 256 * 1_024;
/** A viewer that reads nothing for this time is disconnected. */
const STALL_TIMEOUT_MS = 30_000;

interface Viewer {
	readonly controller: ReadableStreamDefaultController<Uint8Array>;
	/** The last document sent to this viewer. */
	cursor: LiveCursor;
	/** Time since which this viewer has read nothing. */
	stuckSince: number | undefined;
}

export class LiveHub {
	readonly #at: { readonly source: StatusSource };
	readonly #about: LiveAbout;
	#source: StatusSource;
	#view: LiveView;
	/** How often the source was replaced. */
	#turns = 0;
	readonly #viewers = new Set<Viewer>();
	/** Encoded documents of this tick, by the cursor that they continue. */
	readonly #texts = new Map<string, Uint8Array | undefined>();
	#timer: NodeJS.Timeout | undefined;
	#ticks = 0;
	#closed = false;

	/** Reads `at.source`. If it is replaced, as in a playback, all viewers get a new snapshot. */
	constructor(at: { readonly source: StatusSource }, about: LiveAbout) {
		this.#at = at;
		this.#about = about;
		this.#source = at.source;
		this.#view = new LiveView(this.#source, about);
	}

	/** Whether new viewers are rejected. */
	get closed(): boolean {
		return this.#closed;
	}

	get viewers(): number {
		return this.#viewers.size;
	}

	/** The complete state as a single document. */
	snapshot(): LiveSnapshot {
		this.#look();
		return this.#view.snapshot();
	}

	/** A stream that continues after the id if possible; `undefined` if there are too many viewers. */
	open(lastEventId: string | undefined): ReadableStream<Uint8Array> | undefined {
		if (this.#closed || this.#viewers.size >= MAX_VIEWERS) return undefined;
		let viewer: Viewer | undefined;
		return new ReadableStream<Uint8Array>(
			{
				start: (controller) => {
					viewer = this.#welcome(controller, lastEventId);
				},
				cancel: () => viewer && this.#leave(viewer),
			},
			new ByteLengthQueuingStrategy({ highWaterMark: VIEWER_BYTES }),
		);
	}

	/** Ends all streams. */
	close(): void {
		this.#closed = true;
		for (const viewer of [...this.#viewers]) {
			this.#leave(viewer);
			viewer.controller.close();
		}
	}

	#welcome(controller: Viewer['controller'], lastEventId: string | undefined): Viewer {
		if (this.#viewers.size === 0) this.#begin();
		const now = this.#look();
		const before = lastEventId === undefined ? undefined : cursorOf(lastEventId);
		const viewer: Viewer = { controller, cursor: now, stuckSince: undefined };
		this.#viewers.add(viewer);
		controller.enqueue(Buffer.from(`retry: ${RETRY_MS}\n\n`));
		controller.enqueue(this.#textFor(before, now) ?? this.#beat());
		return viewer;
	}

	#leave(viewer: Viewer): void {
		if (!this.#viewers.delete(viewer) || this.#viewers.size > 0) return;
		clearInterval(this.#timer);
		this.#timer = undefined;
	}

	#begin(): void {
		this.#ticks = 0;
		this.#timer = setInterval(() => this.#tick(), TICK_MS);
	}

	#tick(): void {
		const beat = ++this.#ticks % (BEAT_MS / TICK_MS) === 0;
		const now = this.#look();
		const beatText = beat ? this.#beat() : undefined;
		for (const viewer of [...this.#viewers]) this.#serve(viewer, now, beatText);
	}

	#serve(viewer: Viewer, now: LiveCursor, beat: Uint8Array | undefined): void {
		const { controller } = viewer;
		if ((controller.desiredSize ?? 0) <= 0) {
			viewer.stuckSince ??= this.#ticks;
			if ((this.#ticks - viewer.stuckSince) * TICK_MS < STALL_TIMEOUT_MS) return;
			this.#leave(viewer);
			controller.error(new Error('the viewer has stopped reading'));
			return;
		}
		viewer.stuckSince = undefined;
		const text = this.#textFor(viewer.cursor, now);
		if (text) {
			controller.enqueue(text);
			viewer.cursor = now;
		}
		if (beat) controller.enqueue(beat);
	}

	/** Reads the state once per turn of the event loop for all requests. */
	#look(): LiveCursor {
		this.#texts.clear();
		const { source } = this.#at;
		if (source !== this.#source) {
			this.#source = source;
			this.#view = new LiveView(source, this.#about, ++this.#turns);
		}
		return this.#view.refresh();
	}

	/** The document after a cursor: a delta, a snapshot if a delta is not possible, or nothing if nothing has changed. */
	#textFor(from: LiveCursor | undefined, to: LiveCursor): Uint8Array | undefined {
		const key = from ? idOf(from) : '';
		if (this.#texts.has(key)) return this.#texts.get(key);
		const news = this.#view.next(from);
		// The event is named after the only field of the document.
		const [event, document] = Object.entries(news ?? {})[0] ?? [];
		const text = event === undefined ? undefined : this.#write(event, document, to);
		this.#texts.set(key, text);
		return text;
	}

	#beat(): Uint8Array {
		return this.#write('beat', this.#view.beat());
	}

	#write(event: string, document: unknown, cursor?: LiveCursor): Uint8Array {
		const id = cursor ? `id: ${idOf(cursor)}\n` : '';
		return Buffer.from(`event: ${event}\n${id}data: ${JSON.stringify(document)}\n\n`);
	}
}

function idOf({ seq, version, second, life }: LiveCursor): string {
	return `${seq}.${version}.${second}.${life}`;
}

/** `undefined` for an invalid id. */
function cursorOf(id: string): LiveCursor | undefined {
	const [, seq, version, second, life] = /^(\d{1,15})\.(\d{1,15})\.(-?\d{1,15})\.([0-9a-z_]{1,24})$/.exec(id) ?? [];
	if (life === undefined) return undefined;
	return { seq: Number(seq), version: Number(version), second: Number(second), life };
}
