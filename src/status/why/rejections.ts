// Counts rejected packets of the last ten minutes by sender and reason.

import type { Instant, MeshEvent, RejectCode } from '../../swim/index.ts';

/** The packets rejected from one host with the same error code. */
export interface Rejection {
	readonly code: RejectCode;
	/** Host of the sender; empty if unknown. */
	readonly host: string;
	/** Number of rejections in the last ten minutes. */
	readonly count: number;
	/** Detail text of the most recent rejection. */
	readonly detail: string;
}

const MINUTE_MS = 60_000;
const MINUTES = 10;
/** Maximum number of (code, host) pairs; the least recently updated one is evicted. */
const MAX_ENTRIES = 256;

interface Entry {
	readonly code: RejectCode;
	readonly host: string;
	/** Counts per minute, newest last; `minute` is the number of the newest minute. */
	counts: number[];
	minute: number;
	detail: string;
}

/** The recently rejected senders. */
export interface RejectionsView {
	/** Rejections in the ten minutes before `now`, most frequent first. */
	recent(now: Instant): readonly Rejection[];
}

export class Rejections implements RejectionsView {
	readonly #entries = new Map<string, Entry>();

	/** Processes the next event of the node. */
	note(event: MeshEvent): void {
		if (event.type !== 'rejected') return;
		const { code, detail, at } = event;
		const host = event.from?.host ?? '';
		const key = `${code} ${host}`;
		const entry = this.#entries.get(key) ?? { code, host, counts: [0], minute: minuteOf(at), detail };
		advance(entry, minuteOf(at));
		entry.counts[entry.counts.length - 1]! += 1;
		entry.detail = detail;
		this.#entries.delete(key);
		this.#entries.set(key, entry);
		if (this.#entries.size > MAX_ENTRIES) this.#entries.delete(this.#entries.keys().next().value as string);
	}

	recent(now: Instant): readonly Rejection[] {
		const recent: Rejection[] = [];
		for (const entry of this.#entries.values()) {
			advance(entry, minuteOf(now));
			const count = entry.counts.reduce((sum, each) => sum + each, 0);
			if (count > 0) recent.push({ code: entry.code, host: entry.host, count, detail: entry.detail });
		}
		return recent.sort((a, b) => b.count - a.count);
	}
}

function minuteOf(at: Instant): number {
	return Math.floor(at / MINUTE_MS);
}

function advance(entry: Entry, minute: number): void {
	const passed = minute - entry.minute;
	if (passed <= 0) return;
	entry.minute = minute;
	entry.counts = [...entry.counts, ...new Array<number>(Math.min(passed, MINUTES)).fill(0)].slice(-MINUTES);
}
