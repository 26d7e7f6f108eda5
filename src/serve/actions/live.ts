// Streams the live documents of a node: a snapshot, then changes. See `status/live/live.ts`.

import { setTimeout as delay } from 'node:timers/promises';
import { type LiveAbout, type LiveBeat, type LiveNews, LiveView, type StatusSource } from '../../status/index.ts';

/** A document with changes, or a heartbeat. */
export type LiveDocument = LiveNews | { readonly beat: LiveBeat };

const TICK_MS = 250;
const BEAT_MS = 5_000;

/** Runs until `stop` aborts. A slow reader gets fewer, larger deltas. */
export async function* liveDocuments(
	source: StatusSource,
	about: LiveAbout,
	stop: AbortSignal,
): AsyncGenerator<LiveDocument> {
	const view = new LiveView(source, about);
	let cursor = view.refresh();
	yield { snapshot: view.snapshot() };
	let saidAt = performance.now();
	for (;;) {
		// The wait rejects when the signal aborts, which is the normal end.
		await delay(TICK_MS, undefined, { signal: stop }).catch(() => undefined);
		if (stop.aborted) return;
		const now = view.refresh();
		const news = view.next(cursor);
		cursor = now;
		if (news) yield news;
		else if (performance.now() - saidAt >= BEAT_MS) yield { beat: view.beat() };
		else continue;
		saidAt = performance.now();
	}
}
