// The recent user events of the cluster. Push/pulls deliver them to members that missed them.

import type { UserEvent } from './messages.ts';

/** Serf's EventBuffer: members reject events that are more than this many Lamport ticks old. */
const TIMES = 512;
/** Size limit of the history, which is sent in every push/pull. Serf allows 512 bytes per event. */
const BYTES_MAX = 256 * 1024;

/** Sentinel for an event of unknown age. */
export const AGE_MS_MAX = 0xffff_ffff;

export class EventHistory {
	/** Maps events, oldest first, to their publication time relative to this node's start. */
	readonly #events = new Map<UserEvent, number>();
	#bytes = 0;

	add(event: UserEvent, publishedAt: number): void {
		this.#events.set(event, publishedAt);
		this.#bytes += sizeOf(event);
		for (const oldest of this.#events.keys()) {
			if (this.#bytes <= BYTES_MAX) break;
			this.#drop(oldest);
		}
	}

	/** Returns the events that a member still accepts at this Lamport time. */
	at(time: number): readonly UserEvent[] {
		for (const event of this.#events.keys()) if (event.time + TIMES < time) this.#drop(event);
		return [...this.#events.keys()];
	}

	/** The ages of the events that `at` has just returned. */
	agesAt(uptimeMs: number): readonly number[] {
		return Array.from(this.#events.values(), (publishedAt) => Math.min(Math.floor(uptimeMs - publishedAt), AGE_MS_MAX));
	}

	#drop(event: UserEvent): void {
		this.#events.delete(event);
		this.#bytes -= sizeOf(event);
	}
}

function sizeOf({ name, payload }: UserEvent): number {
	return name.length + payload.length;
}
