// The marks on the playback timeline: each state change once, when the first node saw it.

import type { PlaybackMark } from '../../src/status/index.ts';
import type { MeshEvent } from '../../src/swim/index.ts';

const MARKS_MAX = 4_000;

/** Whether the event is a state change of a known member. */
export function isVerdict(event: MeshEvent): event is Extract<MeshEvent, { type: 'state' }> {
	return event.type === 'state' && event.from !== 'none' && event.to !== 'none';
}

export class Marks {
	readonly list: PlaybackMark[] = [];
	dropped = 0;
	readonly #seen = new Set<string>();

	/** Events of one or more nodes, sorted by time. */
	note(event: MeshEvent, atMs: number): void {
		if (!isVerdict(event) || event.to === 'none') return;
		const { name, incarnation } = event.member;
		const key = `${event.to} ${incarnation} ${name}`;
		if (this.#seen.has(key)) return;
		if (this.list.length >= MARKS_MAX) {
			this.dropped++;
			return;
		}
		this.#seen.add(key);
		this.list.push({ atMs: Math.round(atMs), member: name, to: event.to });
	}
}
