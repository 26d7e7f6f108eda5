// Counts rejected packets of the last ten minutes by sender and reason.

import { type Instant, type MeshEvent, type RejectCode, rejectReason } from '../../swim/index.ts';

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

/** The senders, each once: a host has one `Rejection` for each reason. */
export function hostsOf(rejections: readonly Rejection[]): string[] {
	return [...new Set(rejections.map(({ host }) => host))];
}

const MINUTE_MS = 60_000;
const MINUTES = 10;
/** Maximum number of (reason, host) pairs; the least recently updated one is evicted. */
const MAX_ENTRIES = 256;
const MAX_PORTS = 16;

type Sender = NonNullable<Parameters<RejectionsView['recent']>[1]>;

/** Selects the rejections of a host, or of one of its ports, that continued after `since`. */
function isFrom({ host, lastAt }: Entry, sender: Sender): boolean {
	return host === sender.host && [...lastAt].some(([port, at]) => at >= sender.since && port === (sender.port ?? port));
}

interface Entry {
	readonly code: RejectCode;
	readonly host: string;
	/** Counts per minute, newest last; `minute` is the number of the newest minute. */
	counts: number[];
	minute: number;
	detail: string;
	/** Time of the last rejection by source port, oldest first. */
	readonly lastAt: Map<number, Instant>;
}

/** The recently rejected senders. */
export interface RejectionsView {
	/** Rejections in the ten minutes before `now`, most frequent first; optionally only those of one sender. */
	recent(now: Instant, sender?: { host: string; port?: number; since: Instant }): readonly Rejection[];
}

export class Rejections implements RejectionsView {
	readonly #entries = new Map<string, Entry>();

	/** Processes the next event of the node. */
	note(event: MeshEvent): void {
		if (event.type !== 'rejected') return;
		const { code, detail, at } = event;
		const host = event.from?.host ?? '';
		const key = `${rejectReason(event)} ${host}`;
		const entry = this.#entries.get(key) ?? {
			code,
			host,
			counts: [0],
			minute: minuteOf(at),
			detail,
			lastAt: new Map(),
		};
		advance(entry, minuteOf(at));
		entry.counts[entry.counts.length - 1]! += 1;
		entry.detail = detail;
		setNewest(entry.lastAt, event.from?.port ?? 0, at, MAX_PORTS);
		setNewest(this.#entries, key, entry, MAX_ENTRIES);
	}

	recent(now: Instant, sender?: Sender): readonly Rejection[] {
		const recent: Rejection[] = [];
		for (const entry of this.#entries.values()) {
			if (sender && !isFrom(entry, sender)) continue;
			advance(entry, minuteOf(now));
			const count = entry.counts.reduce((sum, each) => sum + each, 0);
			if (count > 0) recent.push({ code: entry.code, host: entry.host, count, detail: entry.detail });
		}
		return recent.sort((a, b) => b.count - a.count);
	}
}

function setNewest<K, V>(map: Map<K, V>, key: K, value: V, limit: number): void {
	map.delete(key);
	map.set(key, value);
	if (map.size > limit) map.delete(map.keys().next().value as K);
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
