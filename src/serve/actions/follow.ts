// Streams the event log to a viewer in pages. Each page is read from the log, so nothing is queued per viewer.

import { type EventPage, eventPage, type StatusSource } from '../../status/index.ts';

export interface EventsObject extends EventPage {
	/** Name of the node that recorded the events. */
	readonly self: string;
}

/** Events within this time are sent as one page, at most ten pages per second. */
const GATHER_MS = 100;
/** Maximum time between pages. An empty page shows that the agent is still running. */
const BEAT_MS = 5_000;

/** Yields the events after number `since`, then with `follow` later ones until `stop` aborts. */
export async function* eventPages(
	source: StatusSource,
	{ since, follow, stop }: { readonly since: number; readonly follow: boolean; readonly stop: AbortSignal },
): AsyncGenerator<EventsObject> {
	const self = source.self.name;
	const waiter = follow ? new EventWaiter(source, stop) : undefined;
	try {
		let page = eventPage(source, since);
		yield { self, ...page };
		let sentAt = performance.now();
		while (waiter && !stop.aborted) {
			await waiter.next(BEAT_MS);
			await waiter.pause(GATHER_MS);
			page = eventPage(source, page.last);
			const beat = !stop.aborted && performance.now() - sentAt >= BEAT_MS;
			if (page.events.length === 0 && !page.missed && !beat) continue;
			yield { self, ...page };
			sentAt = performance.now();
		}
	} finally {
		waiter?.close();
	}
}

/** Signals new events. All waits end when `stop` aborts. */
class EventWaiter {
	readonly close: () => void;
	readonly #stop: AbortSignal;
	#pending = false;
	#wake: (() => void) | undefined;

	constructor(source: StatusSource, stop: AbortSignal) {
		this.#stop = stop;
		this.close = source.onEvent(() => {
			this.#pending = true;
			this.#wake?.();
		});
	}

	/** Waits for an event since the last call, but no longer than this time. */
	async next(maxMs: number): Promise<void> {
		if (!this.#pending) {
			await this.#wait(maxMs, (wake) => {
				this.#wake = wake;
			});
		}
		this.#wake = undefined;
		this.#pending = false;
	}

	pause(ms: number): Promise<void> {
		return this.#wait(ms, () => undefined);
	}

	#wait(ms: number, wakeBy: (wake: () => void) => void): Promise<void> {
		if (this.#stop.aborted) return Promise.resolve();
		return new Promise((resolve) => {
			const end = (): void => {
				clearTimeout(timer);
				this.#stop.removeEventListener('abort', end);
				resolve();
			};
			const timer = setTimeout(end, ms);
			this.#stop.addEventListener('abort', end);
			wakeBy(end);
		});
	}
}
