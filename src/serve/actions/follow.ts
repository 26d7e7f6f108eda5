// Streams the event log to a viewer in pages. Each page is read from the log, so nothing is queued per viewer.

import { setTimeout as delay } from 'node:timers/promises';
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
	// Aborted by the first event since the last wait, and by `stop`. The reason saves creating an error for each event.
	let news = new AbortController();
	const wake = (): void => news.abort(true);
	const unsubscribe = follow ? source.onEvent(wake) : undefined;
	stop.addEventListener('abort', wake);
	try {
		let page = eventPage(source, since);
		yield { self, ...page };
		let sentAt = performance.now();
		while (follow && !stop.aborted) {
			await pause(BEAT_MS, news.signal);
			news = new AbortController();
			await pause(GATHER_MS, stop);
			page = eventPage(source, page.last);
			const beat = !stop.aborted && performance.now() - sentAt >= BEAT_MS;
			if (page.events.length === 0 && !page.missed && !beat) continue;
			yield { self, ...page };
			sentAt = performance.now();
		}
	} finally {
		unsubscribe?.();
		stop.removeEventListener('abort', wake);
	}
}

/** Ends early if the signal aborts. */
function pause(ms: number, signal: AbortSignal): Promise<void> {
	return delay(ms, undefined, { signal }).catch(() => undefined);
}
